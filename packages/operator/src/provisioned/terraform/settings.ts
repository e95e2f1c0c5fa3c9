import type { Deadlines } from './deadlines.js';
import type { TerraformMessage } from './messages.js';

/** How terraform is run: where, with what, and who listens. */
export interface TerraformSettings {
  readonly binary: string;
  /** Folder that holds the configuration. */
  readonly folder: string;
  /** Everything terraform printed, whole, for the operator. */
  readonly log: string;
  /** Given in addition to what Terraform needs of the process's own environment. */
  readonly env: Readonly<Record<string, string>>;
  /** `key=value` for `terraform init -backend-config`. */
  readonly backend: readonly string[];
  /** The one AWS account to work in; absent: any. */
  readonly account?: string;
  readonly onMessage: (message: TerraformMessage) => void;
  /** Told the process id of every terraform, and whether it takes the lock of the state, right after its start. */
  readonly onProcess?: (pid: number, does: 'takes-lock' | 'takes-none') => void;
  /** Told how every terraform ended; one that was killed has left its lock. */
  readonly onEnd?: (how: 'by-itself' | 'killed') => void;
  readonly signals: TerraformSignals;
  /** Asked before every start; what it rejects with, the call rejects with, and terraform is not started. */
  readonly mayStart?: () => Promise<void>;
  /** What differs from {@link deadlines}. */
  readonly deadlines?: Partial<Deadlines>;
  /** How long an interrupted terraform may take to end (ms); two minutes unless given. */
  readonly graceMs?: number;
}

/** Each of them interrupts a terraform that runs; it is waited for until it has saved what it did. */
export interface TerraformSignals {
  /** For what changes nothing and may be left at any moment. */
  readonly leave: AbortSignal;
  /** For an apply: what is half done is hardest to understand, so it is only left when somebody insists. */
  readonly stop: AbortSignal;
}
