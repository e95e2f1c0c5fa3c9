export { describeSource, findOwnEnvironment, motoImage, findInstalledMoto, testedMoto } from './find.js';
export { serveMoto } from './process.js';
