export { loadDescription, parseDescription } from './format/load.js';
export { describedService } from './service.js';
