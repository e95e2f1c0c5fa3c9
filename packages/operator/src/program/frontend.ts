import type { RunEvent } from '@moult/rolling-upgrade/internal';
import type { OutputSummary } from './command-output.js';
import { type Terminal, terminalOf } from './confirm.js';
import { type Interrupts, onSignals } from './interrupts.js';
import { recordEvent, recordResult, say, recordOutcome } from './say.js';

/** The caller of a command: where its output goes, and how it is stopped. It is the command line, a program or the rehearsal. */
export interface Frontend {
  /** The folder of `moult.config.ts`. Hooks run in it. */
  readonly folder: string;
  readonly say: (line: string) => void;
  readonly onEvent: (event: RunEvent) => void;
  /** Receives fields of the command's result, such as its runs and reports. */
  readonly onResult: (fields: object) => void;
  /** Receives the reason codes, the message and the next command of a command that ends without an exception. */
  readonly onOutcome?: (outcome: OutputSummary) => void;
  /** Receives the progress of an image build. */
  readonly screen: NodeJS.WritableStream;
  /** Listens for stop requests until disposed. `say` prints the effect of each. */
  readonly openInterrupts: (say: (line: string) => void) => Interrupts;
  /** The terminal for prompts that only a person may answer, such as the approval of a node. */
  readonly terminal: (signal: AbortSignal) => Terminal;
}

/** The front end of the command line: this process's working folder, standard streams and signals. */
export function processFrontend(): Frontend {
  return {
    folder: process.cwd(),
    say,
    onEvent: recordEvent,
    onResult: recordResult,
    onOutcome: recordOutcome,
    screen: process.stderr,
    openInterrupts: onSignals,
    terminal: terminalOf,
  };
}

/** The front end of a session or runner. One that a program has opened itself has none, and uses this process. */
export function frontendOf({ frontend }: { readonly frontend?: Frontend | undefined }): Frontend {
  return frontend ?? processFrontend();
}
