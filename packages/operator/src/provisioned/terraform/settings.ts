import type { TerraformCall } from '@moult/report/internal';
import type { Deadlines } from './deadlines.js';
import type { TerraformMessage } from './messages.js';

/** The settings for running Terraform. */
export interface TerraformSettings {
  readonly binary: string;
  /** Folder that holds the configuration. */
  readonly folder: string;
  /** The path of the log file that receives all of Terraform's output. */
  readonly log: string;
  /** Environment variables for Terraform, in addition to those that it inherits. */
  readonly env: Readonly<Record<string, string>>;
  /** The variables of which Terraform inherits a selection. Default: this process's. */
  readonly inherited?: Readonly<Record<string, string | undefined>>;
  /** `key=value` for `terraform init -backend-config`. */
  readonly backend: readonly string[];
  /** The only allowed AWS account. Omit to allow any. */
  readonly account?: string;
  readonly onMessage: (message: TerraformMessage) => void;
  /** Called right after each start with the process id, and whether it takes the state lock. */
  readonly onProcess?: (pid: number, does: 'takes-lock' | 'takes-none') => void;
  /** Called when a Terraform exits. A killed one has left its lock. */
  readonly onEnd?: (how: 'by-itself' | 'killed') => void;
  /** Called with the times of each Terraform process, once it has exited. */
  readonly onCall?: ((call: TerraformCall) => void) | undefined;
  readonly signals: TerraformSignals;
  /** Called before every start. If it rejects, Terraform is not started and the call rejects. */
  readonly mayStart?: () => Promise<void>;
  /** Overrides of {@link deadlines}. */
  readonly deadlines?: Partial<Deadlines>;
  /** How long an interrupted terraform may take to end (ms); two minutes unless given. */
  readonly graceMs?: number;
}

/** The signals that interrupt a running Terraform. Moult then waits until Terraform has saved its state. */
export interface TerraformSignals {
  /** Interrupts read-only commands, which are safe to stop at any time. */
  readonly leave: AbortSignal;
  /** Interrupts an apply. It fires only on the user's second interrupt, because a partial apply is hard to diagnose. */
  readonly stop: AbortSignal;
}
