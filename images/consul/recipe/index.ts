export { consulImage } from './consul-image.js';
