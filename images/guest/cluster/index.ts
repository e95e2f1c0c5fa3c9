export { type Arm64Packages, baseName, clusterImage } from './cluster-image.js';
export { type Problem, type ReservedSettings, settingProblems, versionProblems } from './problems.js';
