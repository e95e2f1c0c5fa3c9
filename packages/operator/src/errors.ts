// A lightweight entry point with the error classes and output functions that the CLI needs, without the AWS and Terraform code of the main
// one.
export { ConfigUnreadable } from './config/load.js';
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
  recordOutcome,
  recordOutput,
  recordResult,
  say,
  shortenOutput,
} from './program/say.js';
export { TerraformFailed } from './provisioned/terraform/terraform.js';
