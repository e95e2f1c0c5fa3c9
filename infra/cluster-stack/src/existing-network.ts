import ipaddr from 'ipaddr.js';
import { z } from 'zod';

/** Whether something that costs, or that others see, was asked for. */
type Choice = 'yes' | 'no';

/** A VPC that somebody else made, and where in it a cluster lives. */
export interface ExistingNetwork {
  readonly vpcId: string;
  /** IPv4 blocks of the VPC. */
  readonly blocks: readonly string[];
  /** Subnet by zone, in the order of the zones. */
  readonly subnets: Readonly<Record<string, string>>;
  /** Service address by node; each was free in the subnet of its node. */
  readonly serviceAddresses: Readonly<Record<string, string>>;
  /**
   * By zone, the primary address of the interface that holds the service addresses. It counts only when that interface is created. Without
   * it EC2 picks any free address, which may be a service address.
   */
  readonly holderAddresses?: Readonly<Record<string, string>>;
  /** Whether every machine gets a public address, whatever its subnet gives. */
  readonly publicAddresses: Choice;
  /** Whether the service addresses are reserved in the subnets, which changes those. */
  readonly reservedAddresses: Choice;
}

/** The same as a stack tells it; subnets and service addresses are told with the nodes. */
export interface DescribedNetwork extends Pick<
  ExistingNetwork,
  'blocks' | 'publicAddresses' | 'reservedAddresses'
> {
  /** By zone, the network interface that has the service addresses of nodes without a machine. */
  readonly holders: Readonly<Record<string, string>>;
}

const choice = z.enum(['yes', 'no']);
const blocks = z.array(z.string().refine((text) => ipaddr.IPv4.isValidCIDR(text))).min(1);

/** Reads the network of a spec. */
export const networkSchema: z.ZodType<ExistingNetwork> = z.strictObject({
  vpcId: z.string().startsWith('vpc-'),
  blocks,
  subnets: z.record(z.string(), z.string().startsWith('subnet-')),
  serviceAddresses: z.record(z.string(), z.ipv4()),
  holderAddresses: z.record(z.string(), z.ipv4()).exactOptional(),
  publicAddresses: choice,
  reservedAddresses: choice,
});

/** Reads the network of a description. */
export const describedNetworkSchema: z.ZodType<DescribedNetwork> = z.object({
  blocks,
  publicAddresses: choice,
  reservedAddresses: choice,
  holders: z.record(z.string(), z.string().startsWith('eni-')),
});
