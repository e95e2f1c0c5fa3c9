export { packageOf } from '../package-of.js';
export { releaseProgram } from './release-program.js';
