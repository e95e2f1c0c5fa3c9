import { createHash } from 'node:crypto';
import { z } from 'zod';
import type {
  ClusterDefinition,
  MonitoringPort,
  NetworkOptions,
  ServiceOptions,
  SettingValue,
} from '../account/settings/define-cluster.js';

/** A file or script of an image. Its content is stored separately, by checksum. */
export interface ResolvedFile {
  /** The path as the definition gives it. */
  readonly from: string;
  readonly sha256: string;
}

/** The inputs of an image other than the service: base image, architecture, files, scripts and tests. */
export interface ResolvedImage {
  readonly base?: { readonly name: string; readonly owners?: readonly string[] };
  readonly debian?: number;
  readonly architecture: 'x86_64' | 'arm64';
  readonly files: readonly (ResolvedFile & { readonly to: string; readonly mode: number })[];
  readonly scripts: readonly ResolvedFile[];
  readonly tests: readonly ResolvedFile[];
  /** The texts from which the image of a service that the user describes is built. */
  readonly recipe?: Readonly<Record<string, string>>;
  /** The time of the last `build --refresh` (ISO 8601), from the lock file. */
  readonly refreshed?: string;
  /** The image of an adopted cluster. */
  readonly id?: string;
  /** Instead of `id`: the version of the launch template, or the launch configuration, of its Auto Scaling group. */
  readonly templateVersion?: number;
  readonly launchConfiguration?: string;
}

/** A cluster in one environment as plain data, with overrides and defaults applied. This is a stored format. */
export interface ResolvedCluster {
  readonly name: string;
  readonly service: ServiceOptions & { readonly settings: Readonly<Record<string, SettingValue>> };
  readonly image: ResolvedImage;
  readonly nodes: number;
  readonly instanceType: string;
  readonly volume: {
    readonly sizeGiB: number;
    readonly type: 'gp2' | 'gp3' | 'io1' | 'io2';
    readonly iops?: number;
    readonly throughput?: number;
  };
  readonly network: NetworkOptions;
  readonly clients: readonly string[] | 'none';
  readonly tags: Readonly<Record<string, string>>;
  readonly monitoring: {
    readonly policies: readonly string[];
    readonly ports: readonly Required<MonitoringPort>[];
  };
  readonly authentication: boolean;
  readonly strategy: 'swap' | 'replace';
  readonly permissionsBoundary?: string;
  readonly clusterSettings?: Readonly<Record<string, boolean | number | string>>;
  readonly logicalSlots?: NonNullable<ClusterDefinition['logicalSlots']>;
  readonly pointInTimeRecovery?: { readonly retentionDays: number; readonly baseBackupHours: number };
}

/** A definition with the contents of its files, by checksum. */
export interface ClusterSource {
  readonly definition: ResolvedCluster;
  readonly contents: ReadonlyMap<string, Buffer>;
}

const strings = z.array(z.string());
// The schema of a stored file. Its checksum is validated strictly, because it becomes part of an S3 key.
const file = { from: z.string(), sha256: z.string().regex(/^[0-9a-f]{64}$/) };

/** Validates a value of a service's configuration. */
export const settingSchema: z.ZodType<SettingValue> = z.lazy(() =>
  z.union(
    [z.string(), z.number(), z.boolean(), z.array(settingSchema), z.record(z.string(), settingSchema)],
    'must be a string, a number, a boolean, a list or an object',
  ),
);

const network = {
  cidr: z.string().exactOptional(),
  zones: strings.exactOptional(),
  subnets: strings.exactOptional(),
  publicAddresses: z.boolean().exactOptional(),
  reserveAddresses: z.boolean().exactOptional(),
  hostedZone: z.string().exactOptional(),
  domain: z.string().exactOptional(),
};

/** The network options that are also command settings. */
export const networkKeys: readonly string[] = Object.keys(network);

/** The SSM parameter with a node's key and certificate has room for this many names of the greatest length. */
const maxCertificateNames = 5;

const certificateName = z
  .string('must be a string')
  .trim()
  .toLowerCase()
  .transform((name) => name.replace(/\.$/, ''))
  .pipe(
    z
      .hostname('must be a DNS name like db.example.com')
      .refine((name) => !/^[\d.]+$/.test(name), 'must be a DNS name, and not an address'),
  );

/** Validates the network options of a definition as it is written. */
export const networkSchema: z.ZodType<NetworkOptions> = z.strictObject({
  ...network,
  certificateNames: z
    .array(certificateName, 'must be a list')
    .max(maxCertificateNames, `must have at most ${String(maxCertificateNames)} names`)
    .exactOptional(),
});

const urlArchive = { url: z.string(), sha256: file.sha256 };
const fileArchive = { file: z.string(), sha256: file.sha256 };

/** Validates the types of `service.source`. */
export const archiveSchema: z.ZodType<NonNullable<ServiceOptions['source']>, { sha256: string }> = z.union([
  z.object(urlArchive),
  z.object(fileArchive),
]);

/** Reads a stored definition. Keys that a newer Moult has added are kept, so that a plan shows their removal and a rollback records them. */
export const resolvedSchema: z.ZodType<ResolvedCluster> = z.looseObject({
  name: z.string(),
  service: z.looseObject({
    name: z.string(),
    version: z.string(),
    settings: z.record(z.string(), settingSchema),
    source: z.union([z.looseObject(urlArchive), z.looseObject(fileArchive)]).exactOptional(),
    extensions: strings.exactOptional(),
    upgradeFrom: z.int().exactOptional(),
    usesNodeRole: z.boolean().exactOptional(),
  }),
  image: z.looseObject({
    base: z.looseObject({ name: z.string(), owners: strings.exactOptional() }).exactOptional(),
    debian: z.int().exactOptional(),
    architecture: z.enum(['x86_64', 'arm64']),
    files: z.array(z.looseObject({ ...file, to: z.string(), mode: z.int() })),
    scripts: z.array(z.looseObject(file)),
    tests: z.array(z.looseObject(file)),
    recipe: z.record(z.string(), z.string()).exactOptional(),
    refreshed: z.string().exactOptional(),
    id: z.string().exactOptional(),
    templateVersion: z.int().exactOptional(),
    launchConfiguration: z.string().exactOptional(),
  }),
  nodes: z.int().min(3),
  instanceType: z.string(),
  volume: z.looseObject({
    sizeGiB: z.int(),
    type: z.enum(['gp2', 'gp3', 'io1', 'io2']),
    iops: z.int().exactOptional(),
    throughput: z.int().exactOptional(),
  }),
  network: z.looseObject({ ...network, certificateNames: strings.exactOptional() }),
  clients: z.union([strings, z.literal('none')]),
  tags: z.record(z.string(), z.string()),
  monitoring: z.looseObject({
    policies: strings,
    ports: z.array(z.looseObject({ port: z.int(), protocol: z.enum(['tcp', 'udp']), from: strings })),
  }),
  authentication: z.boolean(),
  strategy: z.enum(['swap', 'replace']),
  permissionsBoundary: z.string().exactOptional(),
  clusterSettings: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])).exactOptional(),
  logicalSlots: z
    .record(
      z.string(),
      z.union([
        z.literal(false),
        z.looseObject({ database: z.string(), plugin: z.string().exactOptional() }),
      ]),
    )
    .exactOptional(),
  pointInTimeRecovery: z.looseObject({ retentionDays: z.int(), baseBackupHours: z.int() }).exactOptional(),
});

/** The SHA-256 of a value's JSON, whatever the order of its keys. Pure. */
export function digestOf(value: unknown): string {
  const text = JSON.stringify(value, (_key, inner: unknown) =>
    inner !== null && typeof inner === 'object' && !Array.isArray(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([one], [other]) => (one < other ? -1 : 1)))
      : inner,
  );
  return createHash('sha256').update(text).digest('hex');
}

/** A digest of an image's inputs, which is its key in the lock file. Source paths and the time of the last `--refresh` are excluded. Pure. */
export function recipeDigest({ service, image }: Pick<ResolvedCluster, 'image' | 'service'>): string {
  const { base, debian, architecture, id, recipe, files, scripts, tests } = image;
  return digestOf({
    // Only the archive's content counts, so that a move to another mirror replaces no node.
    service: { ...service, source: service.source?.sha256 },
    base,
    debian,
    architecture,
    id,
    recipe,
    files: files.map(({ to, mode, sha256 }) => ({ to, mode, sha256 })),
    scripts: scripts.map(({ sha256 }) => sha256),
    tests: tests.map(({ sha256 }) => sha256),
  });
}

/** The name and version that an image is tagged with. `build --refresh` changes the version. Pure. */
export function imageIdentity(definition: Pick<ResolvedCluster, 'image' | 'service'>): {
  readonly name: string;
  readonly version: string;
} {
  const { service, image } = definition;
  const digest = digestOf([recipeDigest(definition), image.refreshed ?? null]).slice(0, 10);
  // The service version is shortened, because the image builder limits an image's version to 32 characters.
  const version = service.version.toLowerCase().replaceAll('+', '-').slice(0, 16);
  return { name: service.name, version: `${version}-${digest}` };
}

/** Whether an image's version has the form that {@link imageIdentity} gives it. Pure. */
export function isDefinedVersion(version: string): boolean {
  return /-[0-9a-f]{10}$/.test(version);
}
