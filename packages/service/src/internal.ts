export { cleanValue, decodeText } from './user-text.js';
