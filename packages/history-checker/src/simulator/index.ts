export { simulate } from './simulate.js';
export { plant } from './plant.js';
