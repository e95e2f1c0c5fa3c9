export { BuildRefused } from './build-refused.js';
export { build } from './build.js';
export { prune } from './catalogue/prune.js';
export { imageCommands } from './cli/image-commands.js';
export { defineImage, type ImageDefinitionInput } from './definition/definition.js';
export { loadDefinition } from './definition/load.js';
export { sweep } from './steps/sweep.js';
export type { ServiceImages } from './definition/service-images.js';
