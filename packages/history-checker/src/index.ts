export { parseHistory } from './history/parse.js';
export { measureAvailability } from './availability/availability.js';
export { judge } from './verdict.js';
export { verdictText } from './render/verdict-text.js';
