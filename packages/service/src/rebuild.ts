import type { ClusterLayout } from './cluster.js';
import type { ClusterConnection } from './connection.js';

/** The node whose member is rebuilt. Its old member is stopped, and a quorum of the others is healthy. */
export interface RebuildContext {
  /** A connection to the cluster whose `nodes` are only the other members that are expected to be healthy. */
  readonly connection: ClusterConnection;
  readonly node: ClusterLayout['nodes'][number];
}

/** Data that has no copy on any other node. */
export interface OnlyCopy {
  /** The name with which an operator accepts its loss. */
  readonly name: string;
  /** Names it in a sentence: `the keyspace orders`. */
  readonly what: string;
}

/**
 * The capability to replace a member that has lost its data. Moult calls `remove`, prepares the data volume, calls `add`, and then starts
 * the service. It repeats all three after an error. Paths are relative to the data volume; each top-level directory is owned by the user
 * with the same name.
 */
export interface Rebuild {
  /** Which members must be healthy for the service to accept a new one: a `quorum`, or `all` others. */
  readonly needs: 'quorum' | 'all';
  /**
   * Lists the data that only this node has, before it is stopped. Rejects if the other members cannot tell. Omit if every member has all
   * data.
   */
  listOnlyCopies?(context: RebuildContext, layout: ClusterLayout): Promise<readonly OnlyCopy[]>;
  /** Removes the node's member from the cluster, if it is in it. */
  remove(context: RebuildContext): Promise<void>;
  /** The directories on the data volume to empty. */
  readonly clear: readonly string[];
  /** Empty marker files to create on the data volume, which make the member join the existing cluster instead of bootstrapping a new one. */
  readonly create: readonly string[];
  /** Small files without secrets to copy from a healthy node, if it has them. */
  readonly copy?: readonly string[];
  /** Registers the new member. Omit if it joins by itself. */
  add?(context: RebuildContext): Promise<void>;
}
