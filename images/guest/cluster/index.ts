export { type Arm64Packages, baseName, clusterImage, withSource } from './cluster-image.js';
export {
  debianProblems,
  overrideWarnings,
  type Problem,
  type ReservedSettings,
  settingProblems,
  versionProblems,
} from './problems.js';
export { addFence } from './volume-watch.js';
