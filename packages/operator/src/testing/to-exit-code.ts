import { CommandStopped, type Output, reportOutcome, stopCodes } from '../messages/outcome.js';

/** Ends an operation as the command line does: if it stops before its goal, prints why. Returns the exit code. */
export async function toExitCode(output: Output, operation: Promise<unknown>): Promise<number> {
  try {
    await operation;
    return 0;
  } catch (error) {
    if (!(error instanceof CommandStopped)) throw error;
    reportOutcome(output, error.outcome);
    return stopCodes[error.kind];
  }
}
