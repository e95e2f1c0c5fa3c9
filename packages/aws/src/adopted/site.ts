import type { ClusterSite } from '../ec2/cluster.js';

/** A cluster that Moult did not create. Its resources are found by id, and have none of Moult's tags. */
export interface AdoptedSite {
  readonly name: string;
  /** The service's systemd unit, without `.service`. */
  readonly unit: string;
  /**
   * The words of the command that removes a server from its cluster, such as `consul leave`. Moult refuses to stop a unit whose `ExecStop`
   * runs it.
   */
  readonly leaveCommand?: readonly string[];
  readonly nodes: readonly AdoptedNode[];
}

/** A node of an adopted cluster: an instance that is never replaced, and its data volume. */
export interface AdoptedNode {
  readonly name: string;
  readonly instance: string;
  readonly zone: string;
  readonly address: string;
  /** The EBS volume with the data, or one of them. It is the root volume if no other is known to hold any. */
  readonly volume: string;
  /** The service's systemd unit on this node, if it differs from the cluster's. */
  readonly unit?: string;
  /** The service's data directory. */
  readonly data: string;
  readonly mount: AdoptedMount;
  /** The server's user, if its unit starts as root and then drops its privileges, as an init script does. */
  readonly user?: string;
  /** Other services on the node's instance, which stop after the member and start before it. */
  readonly companions?: readonly Companion[];
  /** Absolute paths of the files and directories that are carried over to each new root volume. */
  readonly files?: readonly string[];
}

/** A server that runs beside a member in a unit of its own, such as Sentinel. */
export interface Companion {
  /** The companion's systemd unit, without `.service`. */
  readonly unit: string;
  /** The companion's data directory, on the node's data volume. Omit if it stores no data. */
  readonly data?: string;
  /** The companion's user, if its unit starts as root and then drops its privileges. */
  readonly user?: string;
}

/** How the data volume is mounted: the fields of its `/etc/fstab` entry. */
interface AdoptedMount {
  readonly at: string;
  /** The UUID of the file system; empty if it has none. */
  readonly uuid: string;
  readonly type: string;
  readonly options: string;
}

/** The environment name of adopted clusters. It is invalid for other clusters, so their resources and records cannot be confused. */
export const adoptedEnvironment = '_adopted';

/** Converts an adopted cluster to the `ClusterSite` format, which the snapshot code needs to tag and find its snapshots. */
export function siteOf({ name, nodes }: AdoptedSite): ClusterSite {
  return {
    environment: adoptedEnvironment,
    cluster: name,
    nodes: nodes.map((node) => ({
      name: node.name,
      zone: node.zone,
      subnetId: '',
      volumeId: node.volume,
      serviceAddress: node.address,
    })),
  };
}
