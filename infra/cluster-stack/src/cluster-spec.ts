import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { choicesSchema, type ClusterChoices } from './cluster-choices.js';
import { clientSourceSchema, clientsSchema, type ClusterClients } from './clients.js';
import { type ClusterNames, namesSchema } from './cluster-names.js';
import { type ExistingNetwork, networkSchema } from './existing-network.js';
import { type PeerPort, peerPortsSchema } from './peer-ports.js';
import { regionSchema } from './region.js';
import type { StackExtras } from './stack-extras.js';

/** Whether the environment may be taken down without a word. A throwaway one says when it may be swept. */
export type Lifetime =
  | { readonly kind: 'lasting' }
  | {
      readonly kind: 'throwaway';
      /** ISO 8601; after it, a sweep may remove whatever a killed run left. */
      readonly expires: string;
    };

/** Everything the stack of one cluster depends on. Same spec, same Terraform, byte for byte. */
export interface ClusterSpec extends StackExtras {
  /** `prod`, `test-3f9a`: part of every name and tag. */
  readonly environment: string;
  readonly cluster: string;
  /** The release that makes the stack: `infra-v1`. */
  readonly release: string;
  readonly region: string;
  /** Three availability zones; node k lives in zone k modulo 3. */
  readonly zones: readonly string[];
  /** Private IPv4 block of the VPC, /16 to /22: a /24 for each zone is cut from it. With `network`: the first of its blocks. */
  readonly cidr: string;
  /** Absent: the cluster gets a VPC of its own. */
  readonly network?: ExistingNetwork;
  readonly nodes: number;
  readonly instanceType: string;
  readonly imageId: string;
  readonly keyPair: string;
  /** The one block that may open SSH: the operator's address as a /32, or the bastion's network. */
  readonly operatorCidr: string;
  /** What members use among themselves; Consul's unless given. */
  readonly peerPorts?: readonly PeerPort[];
  /** Absent: nobody but the members reaches them. */
  readonly clients?: ClusterClients;
  /** Absent: nothing but addresses leads to the cluster. */
  readonly names?: ClusterNames;
  readonly dataVolumeGiB: number;
  /** Handed to every instance as it is; holds no secret. */
  readonly userData: string;
  readonly lifetime: Lifetime;
  /** Volumes by node that exist already and are taken over instead of made anew. */
  readonly adopt?: Readonly<Record<string, string>>;
  /** GiB by node of volumes that somebody has made larger than `dataVolumeGiB`: EC2 shrinks none. */
  readonly volumeSizes?: Readonly<Record<string, number>>;
  /**
   * Name of the instance role, which an account has once for all regions: `ENVIRONMENT-CLUSTER-REGION` for a new cluster.
   * One that was made before keeps `ENVIRONMENT-CLUSTER`, which is the default.
   */
  readonly roleName?: string;
  /** ARN of the policy that bounds a new instance role, where the account demands one. A role that exists keeps its own. */
  readonly permissionsBoundary?: string;
  /** Name of the image's root device; `/dev/xvda` unless given. */
  readonly rootDevice?: string;
  /** Said in the description, so that the next command can read it back; a spec without them says nothing. */
  readonly choices?: ClusterChoices;
  /** Bucket of state, lock, journal and lease. */
  readonly stateBucket: string;
}

/** A managed policy, of the account or of AWS. */
export const boundarySchema: z.ZodType<string, string> = z
  .string()
  .regex(
    /^arn:[\w-]+:iam::(\d{12}|aws):policy\/\S+$/,
    'must be the ARN of a policy like arn:aws:iam::123456789012:policy/boundary',
  );

/** The sizes of a stack. Each of its three zones reserves 16 service addresses. */
export const nodeCountSchema: z.ZodType<number, number> = z
  .number('must be a number')
  .refine(
    (count) => Number.isInteger(count) && count >= 3 && count <= 48,
    'must be a whole number from 3 to 48',
  );

const block = z
  .string()
  .refine((text) => ipaddr.IPv4.isValidCIDR(text), { error: 'must be an IPv4 block like 10.77.0.0/16' });

/** Whether zones can be cut from a block. */
function isVpcBlock(text: string): boolean {
  if (!ipaddr.IPv4.isValidCIDR(text)) return true;
  const [address, prefix] = ipaddr.IPv4.parseCIDR(text);
  const network = ipaddr.IPv4.networkAddressFromCIDR(text).toString();
  return prefix >= 16 && prefix <= 22 && address.range() === 'private' && address.toString() === network;
}

/** Reads the block that may open SSH. EC2 takes a block by its first address only. */
export const operatorBlock: z.ZodType<string, string> = block
  .refine((text) => !text.endsWith('/0'), { error: 'must not be the whole internet' })
  .refine(
    (text) =>
      !ipaddr.IPv4.isValidCIDR(text) ||
      ipaddr.IPv4.networkAddressFromCIDR(text).toString() === text.replace(/\/.*/, ''),
    { error: 'must be the first address of a block like 203.0.113.0/24, or one address like 203.0.113.7/32' },
  );

const fields = z.strictObject({
  environment: z
    .string()
    .regex(/^[a-z][a-z0-9-]{0,23}$/, 'must be 1 to 24 lower-case letters, digits and dashes, a letter first'),
  cluster: z
    .string()
    .regex(/^[a-z][a-z0-9-]{0,23}$/, 'must be 1 to 24 lower-case letters, digits and dashes, a letter first'),
  release: z.string().min(1),
  region: regionSchema,
  zones: z
    .array(z.string().min(1))
    .length(3)
    .refine((zones) => new Set(zones).size === zones.length, { error: 'must be three different zones' }),
  cidr: block,
  network: networkSchema.exactOptional(),
  nodes: nodeCountSchema,
  instanceType: z.string().min(1),
  imageId: z.string().regex(/^ami-[0-9a-f]{8,17}$/, 'must be an image id like ami-0123456789abcdef0'),
  keyPair: z.string().min(1),
  operatorCidr: operatorBlock,
  peerPorts: peerPortsSchema.exactOptional(),
  clients: clientsSchema.exactOptional(),
  names: namesSchema.exactOptional(),
  dataVolumeGiB: z.int().min(1).max(16_384),
  userData: z.string().max(12_000),
  lifetime: z.discriminatedUnion('kind', [
    z.strictObject({ kind: z.literal('lasting') }),
    z.strictObject({ kind: z.literal('throwaway'), expires: z.iso.datetime() }),
  ]),
  adopt: z
    .record(z.string(), z.string().regex(/^vol-[0-9a-f]{8,17}$/, 'must be a volume id'))
    .exactOptional(),
  volumeSizes: z.record(z.string(), z.int().min(1)).exactOptional(),
  roleName: z.string().min(1).max(64).exactOptional(),
  permissionsBoundary: boundarySchema.exactOptional(),
  rootDevice: z.string().startsWith('/dev/').exactOptional(),
  choices: choicesSchema.exactOptional(),
  tags: z.record(z.string(), z.string()).exactOptional(),
  volumeType: z.enum(['gp2', 'gp3', 'io1', 'io2']).exactOptional(),
  volumeIops: z.int().positive().exactOptional(),
  rolePolicies: z.array(boundarySchema).exactOptional(),
  monitoringPorts: z
    .array(
      z.strictObject({
        port: z.int().min(1).max(65_535),
        protocol: z.enum(['tcp', 'udp']),
        from: z.array(clientSourceSchema),
      }),
    )
    .exactOptional(),
  isolation: z.strictObject({ endpoints: z.array(z.enum(['ec2', 'ssm'])) }).exactOptional(),
  stateBucket: z.string().regex(/^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/, 'must be the name of an S3 bucket'),
});

/** Reads a spec from outside; every issue names its field. */
export const clusterSpecSchema: z.ZodType<ClusterSpec> = fields.superRefine(
  ({ cidr, network, zones, cluster, nodes }, context) => {
    if (network === undefined) {
      if (!isVpcBlock(cidr)) {
        const message = 'must be the first address of a private block between /16 and /22';
        context.addIssue({ code: 'custom', path: ['cidr'], message });
      }
      return;
    }
    const names = Array.from({ length: nodes }, (_, at) => `${cluster}-${String(at + 1)}`);
    const missing = [
      ...zones.filter((zone) => network.subnets[zone] === undefined).map((zone) => `a subnet in ${zone}`),
      ...names
        .filter((name) => network.serviceAddresses[name] === undefined)
        .map((name) => `an address of ${name}`),
    ];
    if (missing.length === 0) return;
    context.addIssue({ code: 'custom', path: ['network'], message: `must name ${missing.join(' and ')}` });
  },
);
