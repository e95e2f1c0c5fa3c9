import type { CommandHints } from './command-hints.js';
import type { Frontend } from './frontend.js';
import type { Interrupts } from './interrupts.js';

/** How a command reports to its caller. */
export interface Reporter {
  /** Prints one line for the operator. */
  readonly say: (line: string) => void;
  readonly frontend: Frontend;
  /** Spells the commands that it suggests. */
  readonly hints: CommandHints;
  readonly now: () => Date;
}

/** The process that runs a command. */
export interface CommandProcess extends Reporter {
  readonly interrupts: Interrupts;
  /** Its name in leases and journals, which no other process has. */
  readonly holder: string;
}
