export { describedImages } from './images.js';
export type { DescribedService } from './recipe.js';
