export { toFailure } from './commands/to-failure.js';
export { mergeOutcome, mergeResult, noOutcome, type OutputSummary } from './messages/command-output.js';
export { askYesOrNo, type Frontend, type Prompt } from './messages/frontend.js';
export { createInterrupts, type Interrupts } from './messages/interrupts.js';
export { CommandStopped, type Outcome, reportOutcome, stopCodes } from './messages/outcome.js';
export { ShortOutput } from './messages/short-output.js';
