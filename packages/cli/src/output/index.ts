export { outcomeFileVariable, readOutcomeFile, type SavedOutcome, writeOutcomeFile } from './outcome-file.js';
export { onSignals, processFrontend } from './process-frontend.js';
export { confirmOnTerminal, openPrompt } from './prompt.js';
export { recordOutput, say, sayOutcome } from './say.js';
