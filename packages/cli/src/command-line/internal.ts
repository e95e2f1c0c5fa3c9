export type { ReleaseToLoad } from './release-program.js';
export { runSetupProgram } from './setup-program.js';
