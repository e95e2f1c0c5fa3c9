export { toFailure } from './commands/to-failure.js';
export { findLastMessage, mergeOutcome, mergeResult, noOutcome } from './program/command-output.js';
export {
  outcomeFileVariable,
  readOutcomeFile,
  type SavedOutcome,
  writeOutcomeFile,
} from './program/outcome-file.js';
export { CommandStopped, reportOutcome, stopCodes } from './program/outcome.js';
export {
  printJson,
  printText,
  recordFailure,
  recordOutput,
  recordResult,
  say,
  shortenOutput,
} from './program/say.js';
