import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { choicesSchema, type ClusterChoices } from './cluster-choices.js';
import { clientSourceSchema, clientsSchema, type ClusterClients } from './clients.js';
import { type ClusterNames, namesSchema } from './cluster-names.js';
import { type ExistingNetwork, networkSchema } from './existing-network.js';
import { type PeerPort, peerPortsSchema } from './peer-ports.js';
import { regionSchema } from './region.js';
import { resizeSchema, type StackResize } from './resize.js';
import type { StackExtras } from './stack-extras.js';

/** Whether an environment is permanent, or temporary with an expiry time after which it may be deleted without confirmation. */
export type Lifetime =
  | { readonly kind: 'lasting' }
  | {
      readonly kind: 'throwaway';
      /** ISO 8601. After this time, a sweep may delete the leftover resources of a killed run. */
      readonly expires: string;
    };

/** All inputs of a cluster's stack. The same spec produces byte-identical Terraform. */
export interface ClusterSpec extends StackExtras {
  /** The environment's name, such as `prod` or `test-3f9a`. It is part of every resource name and tag. */
  readonly environment: string;
  readonly cluster: string;
  /** The release that creates the stack, such as `infra-v1`. */
  readonly release: string;
  readonly region: string;
  /** Three availability zones; node k lives in zone k modulo 3. */
  readonly zones: readonly string[];
  /** The VPC's private IPv4 block, /16 to /22, from which each zone gets a /24. With `network`, it is that VPC's first block. */
  readonly cidr: string;
  /** An existing VPC to use. Omit to create one. */
  readonly network?: ExistingNetwork;
  readonly nodes: number;
  readonly resize?: StackResize;
  /** The Terraform addresses of removed nodes' volumes, which leave the state without being deleted. */
  readonly forget?: readonly string[];
  readonly instanceType: string;
  readonly imageId: string;
  readonly keyPair: string;
  /** The only CIDR block allowed to connect over SSH: the operator's address as a /32, or the bastion's network. */
  readonly operatorCidr: string;
  /** The ports that members use among themselves. The default is Consul's. */
  readonly peerPorts?: readonly PeerPort[];
  /** The ports and sources of allowed client connections. Omit to allow no clients. */
  readonly clients?: ClusterClients;
  /** The Route 53 hosted zone and domain for the cluster's DNS records. Omit to create no records. */
  readonly names?: ClusterNames;
  readonly dataVolumeGiB: number;
  /** The EC2 user data, passed unchanged to every instance. It must contain no secret. */
  readonly userData: string;
  readonly lifetime: Lifetime;
  /** Existing data volumes to import instead of creating new ones, by node. */
  readonly adopt?: Readonly<Record<string, string>>;
  /** The sizes (GiB, by node) of volumes that were grown beyond `dataVolumeGiB`, because EBS cannot shrink a volume. */
  readonly volumeSizes?: Readonly<Record<string, number>>;
  /**
   * Name of the instance role. IAM names are global, so new clusters use `ENVIRONMENT-CLUSTER-REGION`. The default is the older
   * `ENVIRONMENT-CLUSTER`.
   */
  readonly roleName?: string;
  /** ARN of the permissions boundary for a new instance role, if the account requires one. An existing role keeps its own. */
  readonly permissionsBoundary?: string;
  /** Name of the image's root device; `/dev/xvda` unless given. */
  readonly rootDevice?: string;
  /** How the settings were chosen (given or detected). This is copied to the stack's output, so that the next command can read it back. */
  readonly choices?: ClusterChoices;
  /** The bucket for the Terraform state and lock, the journal and the lease. */
  readonly stateBucket: string;
  /** The id of the account that must own that bucket for the instances to use their archive. Omit to accept any. */
  readonly stateBucketOwner?: string;
}

/** Validates the ARN of a customer managed or AWS managed policy. */
export const boundarySchema: z.ZodType<string, string> = z
  .string()
  .regex(
    /^arn:[\w-]+:iam::(\d{12}|aws):policy\/\S+$/,
    'must be the ARN of a policy like arn:aws:iam::123456789012:policy/boundary',
  );

/** Validates a stack's node count. Each of its three zones reserves 16 service addresses. */
export const nodeCountSchema: z.ZodType<number, number> = z
  .number('must be a number')
  .refine(
    (count) => Number.isInteger(count) && count >= 3 && count <= 48,
    'must be a whole number from 3 to 48',
  );

const block = z
  .string()
  .refine((text) => ipaddr.IPv4.isValidCIDR(text), { error: 'must be an IPv4 block like 10.77.0.0/16' });

/** Whether a block is private and has a size that can be split into the zones' subnets. */
function isVpcBlock(text: string): boolean {
  if (!ipaddr.IPv4.isValidCIDR(text)) return true;
  const [address, prefix] = ipaddr.IPv4.parseCIDR(text);
  const network = ipaddr.IPv4.networkAddressFromCIDR(text).toString();
  return prefix >= 16 && prefix <= 22 && address.range() === 'private' && address.toString() === network;
}

/** Validates the CIDR block that may connect over SSH. EC2 requires a block's network address. */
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
  resize: resizeSchema.exactOptional(),
  forget: z.array(z.string().startsWith('aws_ebs_volume.')).exactOptional(),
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
  volumeThroughput: z.int().positive().exactOptional(),
  archiveAccess: z.literal(true).exactOptional(),
  certificateNames: z.array(z.string().min(1)).exactOptional(),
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
  stateBucketOwner: z
    .string()
    .regex(/^\d{12}$/, 'must be the twelve digits of an AWS account')
    .exactOptional(),
});

/** Validates an untrusted spec. Every issue names its field. */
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
