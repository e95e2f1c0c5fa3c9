export { LocalCloud } from './cloud.js';
