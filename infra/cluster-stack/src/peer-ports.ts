import { z } from 'zod';

/** A port that members use among themselves. It is open only to the cluster's own security group. */
export interface PeerPort {
  /** Name of the security group rule, such as `rpc`. */
  readonly name: string;
  readonly port: number;
  readonly protocol: 'tcp' | 'udp';
}

/**
 * Consul's peer ports: server RPC, and gossip over TCP and UDP (Consul, "Required ports"). The HTTP API is not included, because it listens
 * on loopback and is reached through SSH.
 */
export const consulPeerPorts: readonly PeerPort[] = [
  { name: 'rpc', port: 8300, protocol: 'tcp' },
  { name: 'gossip-tcp', port: 8301, protocol: 'tcp' },
  { name: 'gossip-udp', port: 8301, protocol: 'udp' },
];

/** Construct ids that every cluster's firewall already uses, so no port may have these names. */
const reserved = ['group', 'ssh', 'out'];

/** The fields of a member's port. Ports below 1024 are rejected, so that SSH stays reserved for the operator. */
export const peerPortFields: {
  readonly name: z.ZodType<string, string>;
  readonly port: z.ZodType<number, number>;
  readonly protocol: z.ZodType<PeerPort['protocol'], PeerPort['protocol']>;
} = {
  name: z
    .string()
    .regex(/^[a-z][a-z0-9-]{0,23}$/, 'must be 1 to 24 lower-case letters, digits and dashes, a letter first')
    .refine((name) => !reserved.includes(name), { error: `must not be one of ${reserved.join(', ')}` }),
  port: z.int().min(1024, 'must be a port from 1024 on').max(65_535),
  protocol: z.enum(['tcp', 'udp']),
};

/** Requires unique port names, because each names a security group rule. */
export function withDifferentNames<Port extends PeerPort>(
  ports: z.ZodType<readonly Port[]>,
): z.ZodType<readonly Port[]> {
  return ports.refine((all) => new Set(all.map(({ name }) => name)).size === all.length, {
    error: 'must have different names',
  });
}

/** Validates an untrusted list of peer ports. */
export const peerPortsSchema: z.ZodType<readonly PeerPort[]> = withDifferentNames(
  z
    .array(z.strictObject(peerPortFields))
    .min(1, 'must name at least one: members that cannot reach each other are no cluster'),
);
