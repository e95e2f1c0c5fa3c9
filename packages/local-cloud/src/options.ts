import { randomBytes, randomInt } from 'node:crypto';
import { join, resolve } from 'node:path';
import { z } from 'zod';
import type { OperatorLink } from './link/relay.js';
import type { FactsBySource, RoleCredentials } from './imds-facts.js';
import { defaultRegistryDir } from './machines/registry.js';
import type { MachineHost } from './machines/port.js';
import { omit } from './model/omit.js';
import type { LatencyName } from './model/latency.js';
import type { RunningCloud } from './running-clouds.js';

/** moto's account id, which a cloud has unless it is given another one. */
export const defaultAccountId = '123456789012';

/** The settings and callbacks that a cloud passes to its machine host. */
export interface HostWiring {
  readonly cloudId: string;
  readonly stateDir: string;
  readonly registryDir: string;
  readonly endpointPort: number;
  /** The endpoint's loopback port without the operator's link. */
  readonly directEndpointPort?: number;
  readonly region: string;
  readonly facts: FactsBySource;
  readonly credentials: (roleName: string, instanceId: string) => RoleCredentials;
}

/** The options for starting a cloud. All are optional. */
export interface StartOptions {
  /** The latency profile: `fast` adds almost no delays, and `ec2` simulates EC2's. Default: `fast`. */
  readonly latency?: LatencyName;
  /**
   * Whether the cloud imitates the less convenient behaviour of AWS too, such as random bytes in new encrypted volumes. The README lists
   * it. Default: false.
   */
  readonly strict?: boolean;
  /** The network that this host's API calls and SSH connections cross. Default: 30 ms if strict in the profile `ec2`, else none. */
  readonly operatorLink?: OperatorLink;
  /** Whether the region has a default VPC. Default: true. */
  readonly defaultVpc?: boolean;
  /** The longest lifetime of credentials from STS, in seconds, even below AWS's minimum. Default: as requested. */
  readonly sessionSeconds?: number;
  /** The seed of all random delays. It is printed, so that a run can be reproduced. Default: random. */
  readonly seed?: number;
  /** How far Describe calls may lag behind writes, in milliseconds; `off` is for debugging only. Default: the profile's. */
  readonly staleReads?: 'off' | { readonly maxMs: number };
  /** How long a snapshot stays pending, in milliseconds. Default: the profile's. */
  readonly snapshotMs?: number;
  /**
   * The throughput (MiB/s) of a data volume that is still loading its snapshot, and the default rate of that load. Default: volumes are
   * initialized at once.
   */
  readonly lazyLoadMiBps?: number;
  /**
   * How a new interface's address is chosen: the lowest free one, or a seeded random one (`anywhere`), as EC2 may pick any. Default:
   * `lowest`.
   */
  readonly addresses?: 'lowest' | 'anywhere';
  /** The cloud's region. Default: `us-east-1`. */
  readonly region?: string;
  /** Loopback port of the endpoint. Default: a free one. */
  readonly port?: number;
  /** The cloud's id, which must be unique on this host and is part of its resources' names. Default: random. */
  readonly cloudId?: string;
  /** The cloud's private state directory, which is removed with it. Default: a subdirectory of `registryDir`. */
  readonly stateDir?: string;
  /** The directory in which the clouds on this host register. Default: `/var/lib/local-cloud`. */
  readonly registryDir?: string;
  /**
   * When to provide the Debian base image, which takes minutes the first time on a host: at startup (`true`), while its first instance is
   * pending (`at-launch`, which lets several build in parallel), or never (`false`). Default: true.
   */
  readonly baseImage?: boolean | 'at-launch';
  /** Receives progress messages during startup, without a final full stop. */
  readonly tell?: (phase: string) => void;
  /**
   * The Debian base images to offer. `debian-amis` adds images with the services and users of Debian's AMIs, which are listed as newer and
   * boot slightly slower. Default: `plain`.
   */
  readonly baseImages?: 'plain' | 'debian-amis';
  /** A folder that stores this cloud's images for later clouds and provides those of earlier ones. Default: none. */
  readonly imageStore?: string;
  /** Whether EC2's documented request limits are in force. Default: `ec2` with the latency profile `ec2`, else `off`. */
  readonly throttling?: 'ec2' | 'off';
  /**
   * A running cloud in another region whose account this one shares: the root key, roles, users and instance profiles. That cloud stores
   * them, so it must outlive this one. Default: a separate account.
   */
  readonly accountOf?: Pick<RunningCloud, 'endpoint' | 'credentials'>;
  /**
   * The 12-digit AWS account id. Images can be shared between clouds with different ids. With `accountOf`, pass that cloud's id. Default:
   * `123456789012`.
   */
  readonly accountId?: string;
  /** A custom machine host to use instead of the local Docker engine. */
  readonly host?: (wiring: HostWiring) => Promise<MachineHost>;
}

/** Options with every default filled in. */
export interface Settings {
  readonly latency: LatencyName;
  readonly strict: boolean;
  readonly operatorLink?: OperatorLink | undefined;
  readonly defaultVpc: boolean;
  readonly sessionSeconds?: number | undefined;
  readonly seed: number;
  readonly snapshotMs?: number | undefined;
  readonly lazyLoadMiBps?: number | undefined;
  readonly addresses?: 'lowest' | 'anywhere' | undefined;
  readonly staleReads: 'off' | 'profile' | { readonly maxMs: number };
  readonly region: string;
  readonly port: number;
  readonly cloudId: string;
  readonly stateDir: string;
  readonly registryDir: string;
  readonly baseImage: boolean | 'at-launch';
  readonly baseImages: 'plain' | 'debian-amis';
  /** The absolute path of the image store. */
  readonly imageStore: string | undefined;
  readonly throttling: 'ec2' | 'off';
  readonly accountId: string;
  readonly accountOf: Pick<RunningCloud, 'endpoint' | 'credentials'> | undefined;
}

const schema = z.object({
  latency: z.enum(['fast', 'ec2']).default('fast'),
  strict: z.boolean().default(false),
  operatorLink: z
    .strictObject({
      roundTripMs: z.number().min(0).max(10_000),
      uplinkBitsPerSecond: z.number().min(10_000).optional(),
    })
    .optional(),
  defaultVpc: z.boolean().default(true),
  sessionSeconds: z.int().min(1).optional(),
  seed: z.int().min(0).max(0xffffffff).optional(),
  snapshotMs: z.number().min(0).max(86_400_000).optional(),
  lazyLoadMiBps: z.number().min(0.1).max(100).optional(),
  addresses: z.enum(['lowest', 'anywhere']).optional(),
  staleReads: z.union([z.literal('off'), z.object({ maxMs: z.number().min(0).max(300_000) })]).optional(),
  region: z
    .string()
    .regex(/^[a-z]{2,4}(-[a-z]+)+-[0-9]$/, 'is not the name of a region')
    .default('us-east-1'),
  port: z.int().min(0).max(65_535).default(0),
  cloudId: z
    .string()
    .regex(/^[a-z0-9-]{1,32}$/, 'must be 1-32 of a-z, 0-9 and -')
    .optional(),
  stateDir: z.string().min(1).optional(),
  registryDir: z.string().min(1).default(defaultRegistryDir),
  baseImage: z.union([z.boolean(), z.literal('at-launch')]).default(true),
  baseImages: z.enum(['plain', 'debian-amis']).default('plain'),
  throttling: z.enum(['ec2', 'off']).optional(),
  accountId: z
    .string()
    .regex(/^\d{12}$/, 'must be twelve digits')
    .default(defaultAccountId),
  accountOf: z
    .object({
      endpoint: z.string().regex(/^http:\/\/127\.0\.0\.1:\d{1,5}$/, 'must be the endpoint of a local cloud'),
      credentials: z.object({ accessKeyId: z.string().min(1), secretAccessKey: z.string().min(1) }),
    })
    .optional(),
  imageStore: z
    .string()
    .min(1, 'must name a folder')
    .transform((folder) => resolve(folder))
    .optional(),
});

/** The default throttling for each latency profile: EC2's delays come with its rate limits. */
const throttlingOf: Readonly<Record<LatencyName, Settings['throttling']>> = { fast: 'off', ec2: 'ec2' };

/** Fills in defaults. Throws a TypeError that names an invalid option. */
export function settle(options: StartOptions): Settings {
  const parsed = schema.safeParse(omit(options, 'host', 'tell'));
  if (!parsed.success) {
    const [issue] = parsed.error.issues;
    throw new TypeError(`Option ${issue?.path.join('.') ?? ''}: ${issue?.message ?? 'is invalid'}`);
  }
  const {
    seed,
    staleReads,
    cloudId = `c${randomBytes(4).toString('hex')}`,
    stateDir,
    imageStore,
    throttling,
    accountOf,
    ...rest
  } = parsed.data;
  return {
    ...rest,
    seed: seed ?? randomInt(2 ** 32),
    staleReads: staleReads ?? 'profile',
    cloudId,
    throttling: throttling ?? throttlingOf[rest.latency],
    accountOf,
    imageStore,
    stateDir: stateDir ?? join(rest.registryDir, 'state', cloudId),
  };
}
