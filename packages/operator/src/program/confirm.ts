import { createInterface } from 'node:readline/promises';
import { CommandFailed } from '@moult/service';

/** The terminal for prompts. */
export interface Terminal {
  readonly input: NodeJS.ReadableStream;
  readonly output: NodeJS.WritableStream;
  /** Whether input is interactive. */
  readonly answers: boolean;
  /** Called on Ctrl-C at a prompt, where the terminal is in raw mode and raises no signal. */
  readonly onCtrlC: () => void;
  /** Cancels the prompt. */
  readonly signal: AbortSignal;
}

/** This process's terminal. Ctrl-C at a prompt is handled as SIGINT. */
export function terminalOf(signal: AbortSignal): Terminal {
  return {
    input: process.stdin,
    output: process.stderr,
    answers: process.stdin.isTTY,
    signal,
    onCtrlC: () => void process.emit('SIGINT'),
  };
}

/** Creates a confirmation prompt, which `yes` skips. Without a terminal it fails and suggests `next`. Rejects with an AbortError if interrupted. */
export function confirmer(
  { yes, next }: { readonly yes: boolean; readonly next: string },
  terminal: Terminal,
): (question: string) => Promise<boolean> {
  return async (question) => {
    if (yes) return true;
    if (!terminal.answers) {
      throw CommandFailed.of(
        'confirmation-required',
        1,
        `${question} Confirmation requires a terminal: add --yes.`,
        next,
      );
    }
    return /^y(es)?$/i.test((await promptForLine(terminal, `${question} [y/N] `)).trim());
  };
}

/** Prompts for one line. Rejects with an AbortError if interrupted. */
export async function promptForLine(
  { input, output, onCtrlC, signal }: Terminal,
  question: string,
): Promise<string> {
  const lines = createInterface({ input, output, terminal: true });
  lines.on('SIGINT', onCtrlC);
  try {
    return await lines.question(question, { signal });
  } catch (error) {
    if (signal.aborted) throw new DOMException('nothing was changed', 'AbortError');
    throw error;
  } finally {
    lines.close();
  }
}
