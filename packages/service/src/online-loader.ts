import type { AccessContext } from './access.js';
import type { RestoreContext } from './backup.js';
import type { ClusterLayout } from './cluster.js';
import type { ClusterConnection } from './connection.js';

/** A cluster before its restore, and the backup. */
export interface RestorePreview extends Pick<
  RestoreContext,
  'isOwnBackup' | 'operators' | 'secrets' | 'snapshot'
> {
  readonly environment: ClusterLayout['environment'];
  /** Absent if the cluster has no instances. Any of its members may be down. */
  readonly reach?: ClusterConnection;
}

/** The state that a cluster keeps through a restore because its running clients depend on it, such as a CA. */
export interface KeptState {
  /** The state as a member has shown it. It may hold secrets. Null if no member could show it. */
  readonly data: Uint8Array | null;
  /** Says what clients need because the state cannot be kept. Null if they need nothing. */
  readonly warning: string | null;
  /** Records this decision outside the data, so that a restore which resumes after the data is gone comes to the same one. */
  record(): Promise<void>;
}

/** A restore method in which the running cluster loads the snapshot. Unless all members are healthy, they first form an empty cluster. */
export interface OnlineLoader {
  readonly kind: 'online';
  /** Reads the state to keep. It changes nothing. */
  readKept(preview: RestorePreview): Promise<KeptState>;
  /** Notes which state the cluster has, for a later restore in which no member can show it. It is called with every backup. */
  noteKept(context: AccessContext): Promise<void>;
  /** An idempotent shell script for root that empties a stopped member, so that it can form a new cluster. `volume` is the mount point, and `kept` the data of the kept state. */
  buildResetScript(volume: string, kept: Uint8Array | null): string;
  /**
   * Loads the snapshot, and returns a warning for clients or null. `kept` is the data that a member showed before it was emptied. It is
   * retried until it resolves, and must be idempotent.
   */
  load(context: RestoreContext, kept: Uint8Array | null): Promise<string | null>;
}
