export { cleanValue, decodeText } from './user-text.js';
export { describeStep, type NextStep } from './command-failed.js';
