export type { ReleaseToLoad } from './release-program.js';
export { setupProgram } from './setup-program.js';
