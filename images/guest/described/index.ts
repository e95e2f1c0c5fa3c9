export { describedImages } from './images.js';
