import type { CommandHints } from '../messages/command-hints.js';
import { CommandFailed } from '@moult/service';

/** Turns an interruption into a failure that names the command to resume with. Pure. */
export function withNext(error: unknown, hints: CommandHints): unknown {
  if (error instanceof Error && error.name === 'AbortError') {
    const sentence = `${error.message}; to resume, run the same command again.`;
    return CommandFailed.of('interrupted', 130, sentence, hints.again);
  }
  return error;
}
