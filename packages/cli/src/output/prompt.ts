import { createInterface } from 'node:readline/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { askYesOrNo, type Prompt } from '@moult/operator/internal/output';
import { CommandFailed } from '@moult/service';

/** The streams of a prompt. */
interface Terminal {
  readonly input: NodeJS.ReadableStream & { readonly isTTY?: boolean };
  readonly output: NodeJS.WritableStream;
}

/** How long (ms) the terminal's buffered input is read and discarded. */
const discardMs = 200;

/** Opens a prompt on a terminal, by default this process's, which `signal` cancels. Null if the input is not interactive. */
export function openPrompt(
  signal: AbortSignal,
  { input, output }: Terminal = { input: process.stdin, output: process.stderr },
): Prompt | null {
  if (input.isTTY !== true) return null;
  return async (question, earlierInput) => {
    if (earlierInput === 'discarded') {
      input.resume();
      await sleep(discardMs);
      input.pause();
    }
    const lines = createInterface({ input, output, terminal: true });
    // At a prompt the terminal is in raw mode, where Ctrl-C raises no signal.
    lines.on('SIGINT', () => process.emit('SIGINT'));
    try {
      return await lines.question(question, { signal });
    } catch (error) {
      if (signal.aborted) throw new DOMException('nothing was changed', 'AbortError');
      throw error;
    } finally {
      lines.close();
    }
  };
}

/** Asks for a confirmation, which `yes` skips. Without a prompt it fails and suggests `next`. */
export async function confirmOnTerminal(
  question: string,
  { yes, next, prompt }: { readonly yes: boolean; readonly next: string; readonly prompt: Prompt | null },
): Promise<boolean> {
  if (yes) return true;
  if (prompt !== null) return askYesOrNo(prompt, question);
  const because = `${question} Confirmation requires a terminal: add --yes.`;
  throw CommandFailed.of('confirmation-required', 1, because, next);
}
