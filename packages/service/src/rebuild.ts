import type { ClusterLayout } from './cluster.js';
import type { ClusterConnection } from './connection.js';

/** The node whose member is rebuilt. Its old member is stopped, and a quorum of the others is healthy. */
export interface RebuildContext {
  /** Its `nodes` are only the other members that are expected to be healthy. */
  readonly connection: ClusterConnection;
  readonly node: ClusterLayout['nodes'][number];
}

/**
 * The capability to replace a member that has lost its data. Moult calls `remove`, prepares the data volume, calls `add`, and then starts the
 * service. It repeats all three after an error. Paths are relative to the data volume; a top-level directory belongs to the user of its name.
 */
export interface Rebuild {
  /** `all`: the service accepts a new member only while every other member is healthy. */
  readonly needs: 'quorum' | 'all';
  /** Removes the node's member from the cluster, if it is in it. */
  remove(context: RebuildContext): Promise<void>;
  /** Directories to empty. */
  readonly clear: readonly string[];
  /** Empty files that make the image join the cluster instead of founding one. */
  readonly create: readonly string[];
  /** Small files without secrets to copy from a healthy node, if it has them. */
  readonly copy?: readonly string[];
  /** Registers the new member. Omit if it joins by itself. */
  add?(context: RebuildContext): Promise<void>;
}
