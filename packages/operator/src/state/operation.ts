import type { FinalizationEntry, RestoreEntry, RunRecord } from '@moult/aws/internal';
import type { SettingsChange } from './settings-record.js';

/** A run that has begun and not finished. */
export interface UnfinishedRun {
  readonly record: RunRecord;
  readonly phase: 'running' | 'paused' | 'halted' | 'aborting';
  /** Whether another process is executing the run. */
  readonly hasRunner: boolean;
  /** Whether a conversion of the data has begun, so that a volume may hold parts of two formats. */
  readonly isConverting: boolean;
}

/** An operation that has begun on a cluster and not finished. */
export type Operation =
  | { readonly kind: 'creation'; readonly run: UnfinishedRun }
  | { readonly kind: 'repair'; readonly run: UnfinishedRun }
  | { readonly kind: 'upgrade'; readonly run: UnfinishedRun }
  | { readonly kind: 'rollback'; readonly run: UnfinishedRun }
  | { readonly kind: 'restart'; readonly run: UnfinishedRun }
  /** `sizes` is null if Terraform failed before it recorded them. */
  | {
      readonly kind: 'resize';
      readonly run: UnfinishedRun | null;
      readonly sizes: { readonly from: number; readonly to: number } | null;
    }
  /** `option` is the flag with which `renew-certificates` continues it, and `says` describes its stage. */
  | {
      readonly kind: 'rotation';
      readonly run: UnfinishedRun | null;
      readonly option: string;
      readonly says: string;
    }
  /** It includes a restore that was abandoned while it loaded, whose entry has the stage `abandoned`. */
  | { readonly kind: 'restore'; readonly entry: RestoreEntry }
  | { readonly kind: 'finalization'; readonly entry: FinalizationEntry }
  /** `hasLostInstance`: a node had no running instance when the command first saw this rotation. */
  | { readonly kind: 'passwords'; readonly hasLostInstance: boolean }
  | { readonly kind: 'expired-certificates' }
  | { readonly kind: 'settings'; readonly change: SettingsChange }
  /** The service's last step of a resize, which an abort has skipped. */
  | { readonly kind: 'resize-cleanup' };

/** The operation of one kind. */
export type OperationOf<Kind extends Operation['kind']> = Extract<Operation, { readonly kind: Kind }>;

/** A function for every kind of operation. */
export type ByKind<Value> = { readonly [Kind in Operation['kind']]: (operation: OperationOf<Kind>) => Value };

/** Calls the function for an operation's kind. */
export function applyByKind<Value>(functions: ByKind<Value>, operation: Operation): Value {
  return functions[operation.kind](operation as never);
}

/** The work that a command is about to do. `apply` is a `create`, an `upgrade` or a `resize`, and then `settings`. */
export type OperationCommand =
  | 'read'
  | 'plan'
  | 'create'
  | 'replace'
  | 'restart'
  | 'repair-auto'
  | 'upgrade'
  | 'resize'
  | 'grow-volumes'
  | 'settings'
  | 'rollback'
  | 'pause'
  | 'resume'
  | 'abort'
  | 'abandon-run'
  | 'finalize'
  | 'switchover'
  | 'backup'
  | 'restore'
  | 'abandon-restore'
  | 'rotate'
  | 'replace-expired'
  | 'rotate-passwords'
  | 'reset-logins'
  | 'grant-access'
  | 'enable-access'
  | 'destroy'
  | 'delete-data'
  | 'move-data'
  | 'release';

/** A command's row in the admission table, or the rows among which the cluster's state decides, the usual one first. */
export type AdmissionRows = OperationCommand | readonly [OperationCommand, ...OperationCommand[]];

/** A command that asks to run on a cluster. */
export interface OperationRequest {
  readonly command: OperationCommand;
  /** The release that the command belongs to. Omit if it continues a run to any target. */
  readonly release?: string | undefined;
  /** The release that a rollback returns to. */
  readonly previous?: string | undefined;
  /** Whether the working tree's definition differs from the one that an unfinished change applies. */
  readonly hasOtherDefinition?: boolean;
  /** The number of nodes that a resize asks for. */
  readonly nodes?: number;
  /** The service version of the command's plan, once it has one. */
  readonly serviceVersion?: string;
  /** Whether the service records its own password rotation, so that Moult cannot tell whether one is unfinished. */
  readonly hasOwnPasswordRecord?: boolean;
}

/** The unfinished run of an operation, or null. Pure. */
export function runOf(operation: Operation): UnfinishedRun | null {
  return 'run' in operation ? operation.run : null;
}
