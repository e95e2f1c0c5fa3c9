export { packageOf } from '../package-of.js';
export { releaseProgram, type ReleaseToLoad } from './release-program.js';
export { setupProgram } from './setup-program.js';
