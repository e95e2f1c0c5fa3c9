import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { type PeerPort, peerPortFields, withDifferentNames } from './peer-ports.js';

/** A port of the members that their clients connect to. */
export interface ClientPort extends PeerPort {
  /** `both` if clients also accept connections on this port from members and other clients, as for Consul's gossip. */
  readonly ways?: 'both';
}

/** The sources and ports of client connections to a cluster. */
export interface ClusterClients {
  /**
   * The ports that clients may connect to. An empty list blocks all clients, but keeps the clients' security group, because instances may
   * still use it.
   */
  readonly ports: readonly ClientPort[];
  /** Allowed sources besides the clients' security group: other security groups, CIDR blocks and prefix lists. */
  readonly from: readonly string[];
}

/** The client access settings (ports, sources and security group), as recorded in the stack's Terraform output. */
export interface DescribedClients extends ClusterClients {
  /** The security group that applications attach to their instances. */
  readonly securityGroupId: string;
}

/** The shortest allowed prefix length. A wider block would cover much of the internet, or all of a company's private networks. */
const widestBlock = 8;

const group = /^(\d{12}\/)?sg-[0-9a-f]{8,17}$/;
const prefixList = /^pl-[0-9a-f]{8,17}$/;

/** The kind of a source, by its syntax; null if it is invalid. Pure. */
export function sourceKind(source: string): 'group' | 'prefix-list' | 'block' | null {
  if (group.test(source)) return 'group';
  if (prefixList.test(source)) return 'prefix-list';
  return ipaddr.IPv4.isValidCIDR(source) ? 'block' : null;
}

/** Validates a client source: a security group, a prefix list or a CIDR block. EC2 requires a block's network address. */
export const clientSourceSchema: z.ZodType<string, string> = z.string().superRefine((source, context) => {
  const kind = sourceKind(source);
  if (kind === null) {
    context.addIssue(
      `${source} must be a security group (sg-…), a prefix list (pl-…) or an IPv4 block like 10.20.0.0/16`,
    );
  }
  if (kind !== 'block') return;
  const [address, prefix] = ipaddr.IPv4.parseCIDR(source);
  const first = ipaddr.IPv4.networkAddressFromCIDR(source).toString();
  if (prefix < widestBlock) {
    context.addIssue(`${source} is open to too many: a block must be /${String(widestBlock)} or smaller`);
  } else if (address.toString() !== first) {
    context.addIssue(`${source} must begin with its first address: ${first}/${String(prefix)}`);
  }
});

const ports: z.ZodType<readonly ClientPort[]> = withDifferentNames(
  z.array(z.strictObject({ ...peerPortFields, ways: z.literal('both').exactOptional() })),
);

/** Validates the client access of a spec. */
export const clientsSchema: z.ZodType<ClusterClients> = z.strictObject({
  ports,
  from: z
    .array(clientSourceSchema)
    .refine((from) => new Set(from).size === from.length, { error: 'must not name anybody twice' }),
});

/** Parses the client access of a stack's output. */
export const describedClientsSchema: z.ZodType<DescribedClients> = z.object({
  securityGroupId: z.string().startsWith('sg-'),
  ports,
  from: z.array(z.string()),
});
