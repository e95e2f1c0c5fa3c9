// This fixture defines no second image, because the test builds one with `moult build`.
export { image } from '../v1/image.js';
