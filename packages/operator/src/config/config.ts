import { readVia } from '@moult/aws';
import { settingsSchema } from '@moult/rolling-upgrade';
import {
  boundarySchema,
  clientSourceSchema,
  domainSchema,
  hostedZoneSchema,
  operatorBlock,
  regionSchema,
} from '@moult/cluster-stack';
import { z } from 'zod';
import { clusterNameSchema } from './cluster-name.js';

/** Everything an operator chooses. What depends on the machine (credentials, operator's address) is not in here. */
export interface Config {
  readonly environment: string;
  /** The cluster's name within the environment. Default: the name of its service. */
  readonly cluster?: string;
  readonly cloud: 'aws' | 'local';
  readonly region: string;
  /** Absent: the first three zones of the region. */
  readonly zones?: readonly string[];
  /** Absent, as with everything that a cluster has: what it has, and a default for a new one. */
  readonly nodes?: 3 | 5;
  readonly instanceType?: string;
  /** Absent: a free block is allocated when the environment is created. */
  readonly cidr?: string;
  /** Three subnets of a VPC that exists. Absent: a new cluster gets a VPC of its own. */
  readonly subnets?: readonly string[];
  /** Whether machines in such subnets get public addresses; `no` unless given. */
  readonly publicAddresses?: 'yes' | 'no';
  /** Whether service addresses are reserved in such subnets; `no` unless given. */
  readonly reserveAddresses?: 'yes' | 'no';
  /** Id of the Route 53 zone whose records lead to the cluster; `none`: no records. */
  readonly hostedZone?: string;
  /** Name of the cluster in that zone. */
  readonly domain?: string;
  /** Name of the EC2 key pair. */
  readonly keyPair: string;
  /** File with the private key of that pair; absent: the SSH agent is asked. */
  readonly identityFile?: string;
  /** A bastion, or the id of an EC2 Instance Connect Endpoint; absent: as this machine's own `ssh` goes. */
  readonly via?: string;
  /** Absent: the address this machine is seen with, as a /32. */
  readonly operatorCidr?: string;
  /** Who may connect to the members: security groups, prefix lists, blocks; `group`: the clients' group alone; `none`. */
  readonly clients?: readonly string[];
  /** Absent: the account's own, which `infra/setup` makes. */
  readonly stateBucket?: string;
  readonly strategy?: 'swap' | 'replace';
  readonly dataVolumeGiB?: number;
  /** Overrides the search by name, version and status; `by-name` goes back to it. */
  readonly imageId?: string;
  /** ARN of the policy that bounds the role of a new cluster's instances. */
  readonly permissionsBoundary?: string;
  /** ISO 8601: makes a new environment a throwaway one, which a sweep may remove after it. */
  readonly expires?: string;
  /** What differs from the engine's settings: bake times, deadlines. */
  readonly settings?: Readonly<Record<string, unknown>>;
}

const zones = z
  .union([z.string().transform((text) => text.split(',').map((zone) => zone.trim())), z.array(z.string())])
  .pipe(z.array(z.string().min(1)).length(3, 'must be three zones'));

/** Several values as a list, or in one text with commas in between; letter case and spaces mean nothing. */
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

/** As people say it in a flag, a variable or a file. */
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
    .min(1, "must name who may connect, or be group for the clients' security group alone")
    .refine((all) => !all.includes('none') || all.length === 1, { error: 'none must stand alone' })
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

/** What is wrong with settings of the engine: one sentence each that names the setting. Pure. */
export function settingsProblems(given: Readonly<Record<string, unknown>>): readonly string[] {
  const { error } = settingsSchema.safeParse(given);
  return (error?.issues ?? []).map(({ path, message }) =>
    path.length === 0 ? message : `${path.join('.')}: ${message}`,
  );
}

/** Reads merged values; numbers may be text, because flags and variables are. */
export const configSchema: z.ZodType<Config> = z.strictObject({
  environment: z
    .string()
    .regex(/^[a-z][a-z0-9-]{0,23}$/, 'must be 1 to 24 lower-case letters, digits and dashes, a letter first'),
  cluster: clusterNameSchema.exactOptional(),
  cloud: z.enum(['aws', 'local'], 'must be aws or local').default('aws'),
  region: regionSchema,
  zones: zones.exactOptional(),
  nodes: z.coerce
    .number()
    .pipe(
      z.union(
        [z.literal(3), z.literal(5)],
        'must be 3 or 5: an even number tolerates no more losses than the odd one below it',
      ),
    )
    .exactOptional(),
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
  operatorCidr: operatorBlock.exactOptional(),
  clients: clients.exactOptional(),
  stateBucket: z.string().min(3).exactOptional(),
  strategy: z.enum(['swap', 'replace'], 'must be swap or replace').exactOptional(),
  dataVolumeGiB: z.coerce.number().pipe(z.int().min(1).max(16_384)).exactOptional(),
  imageId: z
    .string()
    .regex(/^(ami-[0-9a-f]+|by-name)$/, 'must be an image id like ami-0123456789abcdef0, or by-name')
    .exactOptional(),
  permissionsBoundary: boundarySchema.exactOptional(),
  expires: z.iso.datetime('must be a time like 2026-01-31T12:00:00Z').exactOptional(),
  settings: settings.exactOptional(),
});
