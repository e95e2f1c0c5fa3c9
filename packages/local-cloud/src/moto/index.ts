export { describeSource, findOwnEnvironment, motoImage, presentMoto, testedMoto } from './find.js';
export { serveMoto } from './process.js';
