import { CommanderError } from 'commander';
import { spelled } from '../render/spelled.js';
import { UnreadableFile } from './check.js';
import { createProgram, type Outside } from './program.js';

/** Runs one command line and sets the exit code. On errors it prints one line per problem and exits with 2. */
export async function run(words: readonly string[], outside: Outside): Promise<void> {
  try {
    await createProgram(outside).parseAsync([...words], { from: 'user' });
  } catch (cause) {
    if (cause instanceof CommanderError) {
      // Commander has already printed the error. Its exit code is 0 for --help.
      outside.exit(cause.exitCode === 0 ? 0 : 2);
      return;
    }
    // eslint-disable-next-line no-restricted-syntax -- this package depends on nothing of ours
    const message = cause instanceof Error ? cause.message : String(cause);
    // Escape control characters in the message, except for `UnreadableFile`, whose message is already escaped and has one line per problem.
    outside.stderr(`history-checker: ${cause instanceof UnreadableFile ? message : spelled(message)}\n`);
    outside.exit(2);
  }
}
