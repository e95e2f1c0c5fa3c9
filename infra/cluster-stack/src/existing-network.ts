import ipaddr from 'ipaddr.js';
import { z } from 'zod';

/** An opt-in setting that costs money or affects other users of the VPC. */
type Choice = 'yes' | 'no';

/** An existing VPC, and the cluster's subnets and addresses in it. */
export interface ExistingNetwork {
  readonly vpcId: string;
  /** IPv4 blocks of the VPC. */
  readonly blocks: readonly string[];
  /** Subnet by zone, in the order of the zones. */
  readonly subnets: Readonly<Record<string, string>>;
  /** Service address by node; each was free in the subnet of its node. */
  readonly serviceAddresses: Readonly<Record<string, string>>;
  /**
   * The primary address of the network interface that holds unused service addresses, by zone. It applies only when that interface is
   * created. If omitted, EC2 picks any free address, which may be a node's service address.
   */
  readonly holderAddresses?: Readonly<Record<string, string>>;
  /** Whether every instance gets a public address, regardless of its subnet's setting. */
  readonly publicAddresses: Choice;
  /** Whether the service addresses get CIDR reservations, which modifies the subnets. */
  readonly reservedAddresses: Choice;
}

/** The existing network in a stack's output. Subnets and service addresses are listed with the nodes. */
export interface DescribedNetwork extends Pick<
  ExistingNetwork,
  'blocks' | 'publicAddresses' | 'reservedAddresses'
> {
  /** By zone, the network interface that holds the service addresses of nodes without an instance. */
  readonly holders: Readonly<Record<string, string>>;
}

const choice = z.enum(['yes', 'no']);
const blocks = z.array(z.string().refine((text) => ipaddr.IPv4.isValidCIDR(text))).min(1);

/** Validates the network of a spec. */
export const networkSchema: z.ZodType<ExistingNetwork> = z.strictObject({
  vpcId: z.string().startsWith('vpc-'),
  blocks,
  subnets: z.record(z.string(), z.string().startsWith('subnet-')),
  serviceAddresses: z.record(z.string(), z.ipv4()),
  holderAddresses: z.record(z.string(), z.ipv4()).exactOptional(),
  publicAddresses: choice,
  reservedAddresses: choice,
});

/** Parses the network of a stack's output. */
export const describedNetworkSchema: z.ZodType<DescribedNetwork> = z.object({
  blocks,
  publicAddresses: choice,
  reservedAddresses: choice,
  holders: z.record(z.string(), z.string().startsWith('eni-')),
});
