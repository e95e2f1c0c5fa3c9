export { findNearest } from './messages/nearest.js';
export { catalogue } from './commands/catalogue.js';
export { buildCommand } from './commands/build/index.js';
export { checkImageCommand } from './commands/check-image/index.js';
export { statusCommand } from './commands/status/index.js';
export {
  type ClusterCommand,
  findOptionKey,
  hasCommand,
  type OptionDeclaration,
  type Spelling,
} from './commands/command.js';
export { acceptDowntimeOption, acceptLossOption, unusedYesOption } from './commands/options.js';
