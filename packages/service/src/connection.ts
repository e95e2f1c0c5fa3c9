import type { Duplex } from 'node:stream';

/** Opens a new connection to one port of one node. */
export type Dial = () => Promise<Duplex>;

/** Connects a service's clients to the members of a cluster. */
export interface ClusterConnection {
  readonly nodes: readonly string[];
  /** Tunnels through SSH to a port on the loopback interface of the node's current instance. */
  forward(node: string, port: number): Promise<Dial>;
  /** The secrets that `Provisioning.operatorSecrets` names, read once. Never log or store them. */
  secrets(): Promise<ReadonlyMap<string, string>>;
  /** Those of `Provisioning.operatorOnlySecrets` that exist, read once. Absent if members need no authentication. */
  operatorOnly?(): Promise<ReadonlyMap<string, string>>;
  /** Milliseconds since the epoch. */
  readonly now: () => number;
}
