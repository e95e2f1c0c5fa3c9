import type { ClusterConnection } from './connection.js';

/** The peer that is removed from an adopted cluster. */
export interface PeerRemoval {
  /** Its `nodes` are the members that stay. It also reaches the node of `running`. */
  readonly connection: ClusterConnection;
  /** The private IP address of the peer's instance. */
  readonly address: string;
  /** Omitted if the instance is terminated, or its member was never identified. */
  readonly running?: {
    readonly node: string;
    /** Stops the member's unit, and resolves once it has stopped. Rejects if the instance cannot be reached. */
    stop(): Promise<void>;
  };
}

/**
 * The capability to replace a member of an adopted cluster by a new instance that has another address and no data, as an Auto Scaling
 * group does. The new member must join, and get its vote, by itself.
 *
 * The driver must then report `nonVoters`. It must also judge each member by itself while the cluster has a peer that it was not asked
 * about, or one that is still joining.
 */
export interface MemberReplacement {
  /** The reasons why this cluster's members cannot be replaced, a sentence each. Changes nothing, and rejects if the answer is unknown. */
  findBlockers(connection: ClusterConnection): Promise<readonly string[]>;
  /**
   * Removes a voter or non-voter for good, and stops its member, in the order that the service needs. It is idempotent, touches no peer at
   * another address, and returns within 15 s. It resolves once the leader no longer lists the peer. If it rejects, it is repeated until its
   * step's deadline, and its message is shown.
   */
  removePeer(removal: PeerRemoval): Promise<void>;
  /**
   * Makes a leader give up its leadership, and does nothing on another member. Omit if every member serves clients, or if the driver can
   * transfer leadership. Otherwise a load balancer that routes only to the leader would lose its last target when that enters standby.
   */
  readonly stepDown?: (connection: ClusterConnection, node: string) => Promise<void>;
}
