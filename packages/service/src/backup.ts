import type { AccessContext } from './access.js';
import type { ClusterLayout } from './cluster.js';
import type { ClusterConnection } from './connection.js';

/** A cluster's secrets. */
export type BackupStores = Pick<AccessContext, 'operators' | 'secrets'>;

/** The cluster that is restored, and the content of the backup. */
export interface RestoreContext extends AccessContext {
  readonly snapshot: Uint8Array;
  /** The result of `BackupSupport.secrets` at the time of the backup. */
  readonly saved: ReadonlyMap<string, string>;
}

/** The input of a script that loads a snapshot into one node's data directory. */
export interface LoadInput {
  readonly cluster: ClusterLayout;
  readonly node: string;
  /** Unique for each restore, and equal on all nodes. */
  readonly restore: string;
  /** The mount point of the data volume. */
  readonly volume: string;
  /** The path of the snapshot on the node. */
  readonly file: string;
}

/** How a snapshot replaces a cluster's data. Every function must be idempotent. */
export type SnapshotLoader =
  | {
      /** Every member is stopped, and loads its own copy. */
      readonly kind: 'offline';
      /** The service's directory on the data volume. It is deleted before the snapshot is uploaded. */
      readonly directory: string;
      /** A shell script that root runs. It must contain no secret. */
      script(input: LoadInput): string;
    }
  | {
      /** The running cluster loads it, and so needs a quorum. */
      readonly kind: 'online';
      /** It is retried until it resolves. */
      load(context: RestoreContext): Promise<void>;
    };

/** The capability to back up and restore a cluster. */
export interface BackupSupport {
  /** `snapshot`: the service's own snapshot holds all data. */
  readonly method: 'snapshot';
  /** `same`: the data is valid only in an environment with the name of the one that it came from. */
  readonly environments: 'any' | 'same';
  /** Takes a snapshot through the leader's node and verifies it. Rejects if it is damaged. */
  save(connection: ClusterConnection, node: string): Promise<Uint8Array>;
  /** Whether the cluster is configured to require authentication. Queries no member. */
  requiresLogin(stores: BackupStores): Promise<boolean>;
  /** The secrets that `repairLogins` needs. They are stored with the backup, encrypted. */
  secrets(stores: BackupStores): Promise<ReadonlyMap<string, string>>;
  readonly loader: SnapshotLoader;
  /** Makes the restored data accept the cluster's current credentials. It is retried until it resolves, and must be idempotent. */
  repairLogins(context: RestoreContext): Promise<void>;
}
