export { condaFolder, type CondaPackage, findMicromamba, installFromCondaForge } from './conda-forge.js';
export { readPackageLists } from './debian.js';
export { readMachine } from './machine.js';
export { findOnPath } from './on-path.js';
export { prepareHostOrExplain } from './prepare-host.js';
