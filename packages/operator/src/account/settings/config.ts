import { readVia } from '@moult/aws/internal';
import { settingsSchema } from '@moult/rolling-upgrade/internal';
import {
  boundarySchema,
  clientSourceSchema,
  domainSchema,
  hostedZoneSchema,
  nodeCountSchema,
  operatorBlock,
  regionSchema,
} from '@moult/cluster-stack/internal';
import { z } from 'zod';
import { clusterNameSchema } from './cluster-name.js';

/** The operator's settings. Excludes machine-dependent values such as credentials and the operator's detected address. */
export interface Config {
  readonly environment: string;
  /** The cluster's name within the environment. Default: the name of its service. */
  readonly cluster?: string;
  readonly cloud: 'aws' | 'local';
  readonly region: string;
  /** The cluster's three availability zones. Default: the first three of the region. */
  readonly zones?: readonly string[];
  /** The number of nodes. If omitted, an existing cluster keeps its value and a new one gets the default, as with every cluster property. */
  readonly nodes?: number;
  readonly instanceType?: string;
  /** The CIDR block of the VPC. Default: a free block, allocated when the environment is created. */
  readonly cidr?: string;
  /** Three subnets of an existing VPC. By default a new cluster gets its own VPC. */
  readonly subnets?: readonly string[];
  /** Whether instances in `subnets` get public addresses. Default: `no`. */
  readonly publicAddresses?: 'yes' | 'no';
  /** Whether service addresses are reserved in `subnets`. Default: `no`. */
  readonly reserveAddresses?: 'yes' | 'no';
  /** Id of the Route 53 zone for the cluster's records; `none` for no records. */
  readonly hostedZone?: string;
  /** The cluster's DNS name in the hosted zone. */
  readonly domain?: string;
  /** Name of the EC2 key pair. */
  readonly keyPair: string;
  /** The private key file of the EC2 key pair. Default: search the SSH agent and `~/.ssh`. */
  readonly identityFile?: string;
  /** A bastion, or the id of an EC2 Instance Connect Endpoint. Default: follow the user's SSH configuration. */
  readonly via?: string;
  /** The CIDR block with SSH access. Default: this machine's public address, as a /32; `auto` restores that default. */
  readonly operatorCidr?: string;
  /** Allowed clients: security groups, prefix lists or CIDR blocks; `group` for the clients' security group only; or `none`. */
  readonly clients?: readonly string[];
  /** The S3 bucket for Terraform state and journals. Default: the account's bucket, which `infra/setup` creates. */
  readonly stateBucket?: string;
  /** The id of the account that owns the state bucket. Default: the account of the credentials. */
  readonly stateBucketOwner?: string;
  readonly strategy?: 'swap' | 'replace';
  readonly dataVolumeGiB?: number;
  /** The AMI to use instead of searching by the release's image name and version; `by-name` restores the search. */
  readonly imageId?: string;
  /** ARN of the permissions boundary for a new cluster's instance role. */
  readonly permissionsBoundary?: string;
  /** ISO 8601. Marks a new environment as temporary: `sweep` may remove it after this time. */
  readonly expires?: string;
  /** Overrides of the engine's settings, such as bake times and deadlines. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

const zones = z
  .union([z.string().transform((text) => text.split(',').map((zone) => zone.trim())), z.array(z.string())])
  .pipe(z.array(z.string().min(1)).length(3, 'must be three zones'));

/** A list or a comma-separated string. Case and surrounding spaces are ignored. */
const words = z
  .union([z.string().transform((text) => text.split(',')), z.array(z.string())])
  .transform((all) => all.map((one) => one.trim().toLowerCase()).filter((one) => one !== ''));

const subnets = words.pipe(
  z
    .array(
      z.string().regex(/^subnet-[0-9a-f]{8,17}$/, 'must be ids of subnets like subnet-0123456789abcdef0'),
    )
    .length(3, 'must be three subnets, one in each of three zones')
    .refine((all) => new Set(all).size === all.length, { error: 'must be three different subnets' }),
);

/** The schema of a yes/no setting, which also accepts true and false. */
const choice = z
  .union([z.boolean(), z.string()])
  .transform((said) => String(said).trim().toLowerCase())
  .transform((said) => (said === 'true' ? 'yes' : said === 'false' ? 'no' : said))
  .pipe(z.enum(['yes', 'no'], 'must be yes or no'));

const lowerCase = z.string().transform((text) => text.trim().toLowerCase());

const hostedZone = z
  .string()
  .transform((text) => text.trim().replace(/^\/hostedzone\//, ''))
  .pipe(z.union([z.literal('none'), hostedZoneSchema], 'must be the id of a hosted zone, or none'));

const clients = words.pipe(
  z
    .array(z.string())
    .min(1, "must list the allowed clients, or be group for only the clients' security group")
    .refine((all) => !all.includes('none') || all.length === 1, {
      error: 'none cannot be combined with other values',
    })
    .superRefine((all, context) => {
      for (const one of all.filter((word) => word !== 'group' && word !== 'none'))
        for (const { message } of clientSourceSchema.safeParse(one).error?.issues ?? [])
          context.addIssue(message);
    }),
);

const settings = z
  .union([
    z.string().transform((text, context) => {
      try {
        return JSON.parse(text) as unknown;
      } catch {
        context.addIssue('must be JSON like {"bakeMs": 20000}');
        return z.NEVER;
      }
    }),
    z.record(z.string(), z.unknown()),
  ])
  .pipe(z.record(z.string(), z.unknown()))
  .superRefine((given, context) => {
    for (const problem of settingsProblems(given)) context.addIssue(problem);
  });

/** Validates engine settings. Returns one sentence per problem, which names the setting. Pure. */
export function settingsProblems(given: Readonly<Record<string, unknown>>): readonly string[] {
  const { error } = settingsSchema.safeParse(given);
  return (error?.issues ?? []).map(({ path, message }) =>
    path.length === 0 ? message : `${path.join('.')}: ${message}`,
  );
}

/**
 * The schema of a numeric setting: a number, or a string from a flag or variable. Other types are refused, because coercion would read null
 * as 0 and true as 1.
 */
const number = z
  .union([z.number(), z.string().trim().min(1).transform(Number)], 'must be a number')
  .pipe(z.number('must be a number'));

const nodes = number.pipe(nodeCountSchema);

/** Why a service with a leader cannot have this many nodes; null if it can. */
export function quorumSizeProblem(count: number): string | null {
  if (count === 3 || count === 5) return null;
  return count % 2 === 0
    ? 'must be 3 or 5: an even number tolerates no more failures than the next lower odd number'
    : 'must be 3 or 5';
}

const notATime = 'must be a time with a zone, like 2026-01-31T12:00:00Z or 2026-01-31T13:00:00+01:00';

/**
 * The schema of a timestamp. It accepts the output of `date -Iseconds`, `-Iminutes`, `--rfc-3339=seconds` and `+%FT%T%z`, and converts it
 * to UTC, as tags require.
 */
const time = z
  .string(notATime)
  .transform((text) =>
    text
      .replace(/^(\S{10}) /, '$1T')
      .replace(/([+-]\d\d)(\d\d)$/, '$1:$2')
      .replace(/(T\d\d:\d\d)(?=[Z+-])/, '$1:00'),
  )
  .pipe(z.iso.datetime({ offset: true, error: notATime }))
  .transform((text) => (text.endsWith('Z') ? text : new Date(text).toISOString().replace('.000Z', 'Z')));

/** Validates the merged values. Numbers may be strings, because flags and variables are. */
export const configSchema: z.ZodType<Config> = z.strictObject({
  environment: z
    .string()
    .regex(
      /^[a-z][a-z0-9-]{0,23}$/,
      'must be 1 to 24 lower-case letters, digits and dashes, starting with a letter',
    ),
  cluster: clusterNameSchema.exactOptional(),
  cloud: z.enum(['aws', 'local'], 'must be aws or local').default('aws'),
  region: regionSchema,
  zones: zones.exactOptional(),
  nodes: nodes.exactOptional(),
  instanceType: z.string().min(1).exactOptional(),
  cidr: z.string().exactOptional(),
  subnets: subnets.exactOptional(),
  publicAddresses: choice.exactOptional(),
  reserveAddresses: choice.exactOptional(),
  hostedZone: hostedZone.exactOptional(),
  domain: lowerCase.pipe(domainSchema).exactOptional(),
  keyPair: z.string().min(1),
  identityFile: z.string().min(1).exactOptional(),
  via: z
    .string()
    .refine((text) => readVia(text) !== null, {
      error:
        'must be a bastion like ops@bastion.example.com:22, or an EC2 Instance Connect Endpoint like eice-0123456789abcdef0',
    })
    .exactOptional(),
  operatorCidr: z
    .string()
    .superRefine((text, context) => {
      if (text === 'auto') return;
      for (const { message } of operatorBlock.safeParse(text).error?.issues ?? []) context.addIssue(message);
    })
    .exactOptional(),
  clients: clients.exactOptional(),
  stateBucket: z.string().min(3).exactOptional(),
  stateBucketOwner: z
    .string()
    .regex(/^\d{12}$/, 'must be the twelve digits of an AWS account')
    .exactOptional(),
  strategy: z.enum(['swap', 'replace'], 'must be swap or replace').exactOptional(),
  dataVolumeGiB: number.pipe(z.int('must be a whole number').min(1).max(16_384)).exactOptional(),
  imageId: z
    .string()
    .regex(/^(ami-[0-9a-f]+|by-name)$/, 'must be an image id like ami-0123456789abcdef0, or by-name')
    .exactOptional(),
  permissionsBoundary: boundarySchema.exactOptional(),
  expires: time.exactOptional(),
  settings: settings.exactOptional(),
});
