export { toFailure } from './cluster/to-failure.js';
export { findLastMessage, mergeOutcome, mergeResult, noOutcome } from './program/command-output.js';
export {
  outcomeFileVariable,
  readOutcomeFile,
  type SavedOutcome,
  writeOutcomeFile,
} from './program/outcome-file.js';
export { reportOutcome } from './program/outcome.js';
export {
  printJson,
  printText,
  recordFailure,
  recordOutput,
  recordResult,
  say,
  shortenOutput,
} from './program/say.js';
