import type { RunEvent } from '@moult/rolling-upgrade/internal';
import type { OutputSummary } from './command-output.js';
import type { Interrupts } from './interrupts.js';
import type { ShortOutput } from './short-output.js';

/** Prompts a person for one line. With `discarded`, keys that were pressed before the prompt do not answer it. Rejects if interrupted. */
export type Prompt = (question: string, earlierInput?: 'discarded') => Promise<string>;

/** Prompts a person for yes or no. The default is no. */
export async function askYesOrNo(
  prompt: Prompt,
  question: string,
  earlierInput?: 'discarded',
): Promise<boolean> {
  return /^y(es)?$/i.test((await prompt(`${question} [y/N] `, earlierInput)).trim());
}

/** The caller of a command: where its output goes, and how it is stopped. It is the command line, a program or the rehearsal. */
export interface Frontend {
  /** The folder of `moult.config.ts`. Hooks run in it. */
  readonly folder: string;
  readonly say: (line: string) => void;
  /** Set while summaries are printed in place of details. */
  readonly shortOutput?: ShortOutput | undefined;
  readonly onEvent: (event: RunEvent) => void;
  /** Receives fields of the command's result, such as its runs and reports. */
  readonly onResult: (fields: object) => void;
  /** Receives the reason codes, the message and the next command of a command that ends without an exception. */
  readonly onOutcome?: (outcome: OutputSummary) => void;
  /** Receives the progress of an image build. */
  readonly screen: NodeJS.WritableStream;
  /** Listens for stop requests until disposed. `say` prints the effect of each. */
  readonly openInterrupts: (say: (line: string) => void) => Interrupts;
  /** The prompt for questions that only a person may answer, such as the approval of a node. Null without a terminal. */
  readonly openPrompt: (signal: AbortSignal) => Prompt | null;
}
