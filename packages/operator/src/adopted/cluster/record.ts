import {
  GetObjectCommand,
  PutObjectCommand,
  type PutObjectCommandInput,
  type S3Client,
} from '@aws-sdk/client-s3';
import {
  adoptedEnvironment,
  type AdoptedNode,
  listObjects,
  listRuns,
  parseRecord,
} from '@moult/aws/internal';
import { z } from 'zod';
import { CommandFailed, type MemberApi } from '@moult/service';
import { readObject } from '../../account/read-object.js';

/** The record of a cluster that Moult did not create. It holds ids and paths, and no secret. */
export interface AdoptedCluster {
  /** The format version. A record with `blockers` has version 2, so that an older Moult does not upgrade that cluster. */
  readonly version: 1 | 2;
  readonly name: string;
  /** The name of a service definition. */
  readonly service: string;
  /**
   * Set if the service is described by the user's own `NAME.moult.yaml`. That file stays in the user's working folder and is not stored
   * here.
   */
  readonly ownDescription?: true;
  /** The service's systemd unit, without `.service`, on nodes that name no other. */
  readonly unit: string;
  readonly login: {
    readonly user: string;
    /** The EC2 key pair that the cluster's instances were launched with; null if none. */
    readonly keyPair: string | null;
    readonly reachedAt: 'private' | 'public';
  };
  /** `ignores-ami`: Terraform manages the instances and is configured to ignore changes of their image. */
  readonly terraform: 'none' | 'ignores-ami' | 'unknown';
  readonly nodes: readonly MemberNode[];
  /** The findings that blocked some strategies at the adoption. Absent if there were none. */
  readonly blockers?: readonly RecordedBlocker[];
}

/** A finding that blocks some strategies. Its names are text, because a later Moult may add others. */
interface RecordedBlocker {
  readonly reason: string;
  readonly strategies: readonly string[];
  readonly node?: string;
  readonly says: string;
  readonly next?: string;
}

/** A node and its member's API endpoint. */
export interface MemberNode extends AdoptedNode {
  readonly api: MemberApi;
  /** The Auto Scaling group of the node's instance, if any. */
  readonly group?: string;
  /** Present if the data is not known to be on an EBS volume. */
  readonly storage?: 'instance-store' | 'unknown';
}

const text = z.string().min(1).max(1_000);
const path = text.regex(/^\/[^\0\n]*$/, 'must be an absolute path');

/** Validates the name of a systemd service, without `.service`. */
export const unitName: z.ZodType<string> = z
  .string()
  .regex(/^[A-Za-z0-9][\w.@:-]{0,200}$/, 'must be the name of a systemd service');

/** Validates the name of an adopted cluster. */
export const clusterName: z.ZodType<string> = z
  .string()
  .regex(
    /^[a-z][a-z0-9-]{0,23}$/,
    'must be 1 to 24 lower-case letters, digits and dashes, starting with a letter',
  );

/** Validates a record. */
export const adoptedSchema: z.ZodType<AdoptedCluster> = z.strictObject({
  version: z.literal([1, 2]),
  name: clusterName,
  service: text.regex(/^[a-z0-9-]+$/, 'must be the name of a service'),
  ownDescription: z.literal(true).exactOptional(),
  unit: unitName,
  login: z.strictObject({
    user: text,
    keyPair: text.nullable(),
    reachedAt: z.enum(['private', 'public']),
  }),
  terraform: z.enum(['none', 'ignores-ami', 'unknown']),
  blockers: z
    .array(
      z.strictObject({
        reason: text,
        strategies: z.array(text),
        node: text.exactOptional(),
        says: z.string(),
        next: z.string().exactOptional(),
      }),
    )
    .exactOptional(),
  nodes: z
    .array(
      z.strictObject({
        name: text,
        instance: z.string().regex(/^i-[0-9a-z-]+$/),
        zone: text,
        address: z.union([z.ipv4(), z.ipv6()]),
        volume: z.string().regex(/^vol-[0-9a-z-]+$/),
        unit: unitName.exactOptional(),
        data: path,
        mount: z.strictObject({ at: path, uuid: z.string().max(1_000), type: text, options: text }),
        api: z.strictObject({
          scheme: z.enum(['http', 'https']),
          host: text,
          port: z.int().min(1).max(65_535),
          name: text.exactOptional(),
        }),
        user: text.exactOptional(),
        group: text.exactOptional(),
        storage: z.enum(['instance-store', 'unknown']).exactOptional(),
        companions: z
          .array(z.strictObject({ unit: unitName, data: path.exactOptional(), user: text.exactOptional() }))
          .exactOptional(),
        files: z.array(path).exactOptional(),
      }),
    )
    .min(1),
});

/** Splits a cluster into groups of nodes that run the same systemd unit, such as controllers and brokers. Pure. */
export function splitByUnit<Cluster extends Pick<AdoptedCluster, 'nodes' | 'unit'>>(
  cluster: Cluster,
): readonly Cluster[] {
  const unitOf = ({ unit = cluster.unit }: MemberNode): string => unit;
  return [...new Set(cluster.nodes.map(unitOf))].map((unit) => ({
    ...cluster,
    unit,
    nodes: cluster.nodes.filter((node) => unitOf(node) === unit),
  }));
}

/** The Auto Scaling group that has all nodes, if there is one. Pure. */
export function findOnlyGroup({ nodes }: Pick<AdoptedCluster, 'nodes'>): string | undefined {
  const name = nodes[0]?.group;
  return nodes.every(({ group }) => group === name) ? name : undefined;
}

/** The prefix of all adopted clusters in the state bucket. */
const adoptedPrefix = `moult/${adoptedEnvironment}/`;

/** The location of one adopted cluster's objects in the state bucket. */
export function adoptedPlace(
  bucket: string,
  name: string,
): { readonly bucket: string; readonly prefix: string } {
  return { bucket, prefix: `${adoptedPrefix}${clusterName.parse(name)}/` };
}

const file = 'cluster.json';

/** The record of a cluster, or null. Throws an Error that names the object if it is damaged, or was written by a newer Moult. */
export async function readAdopted(
  s3: S3Client,
  bucket: string,
  name: string,
): Promise<AdoptedCluster | null> {
  const Key = `${adoptedPlace(bucket, name).prefix}${file}`;
  const body = await readObject(s3, bucket, Key);
  return body === null ? null : parseRecord(`s3://${bucket}/${Key}`, body, adoptedSchema, 2).value;
}

/**
 * Creates a record.
 * @throws {CommandFailed} (4) if one of that name exists.
 */
export async function writeAdopted(s3: S3Client, bucket: string, cluster: AdoptedCluster): Promise<void> {
  try {
    await s3.send(new PutObjectCommand({ ...describeWrite(bucket, cluster), IfNoneMatch: '*' }));
  } catch (error) {
    if (!(error instanceof Error && error.name === 'PreconditionFailed')) throw error;
    throw CommandFailed.of('already-adopted', 4, `An adopted cluster named ${cluster.name} already exists.`);
  }
}

/** Overwrites the record of a cluster whose members were replaced. Rejects if the cluster has been released. */
export async function rewriteAdopted(s3: S3Client, bucket: string, cluster: AdoptedCluster): Promise<void> {
  const write = describeWrite(bucket, cluster);
  const { ETag, Body } = await s3.send(new GetObjectCommand({ Bucket: bucket, Key: write.Key }));
  // An unread body would keep its connection busy.
  await Body?.transformToString();
  await s3.send(new PutObjectCommand({ ...write, IfMatch: ETag }));
}

function describeWrite(bucket: string, cluster: AdoptedCluster): PutObjectCommandInput {
  return {
    Bucket: bucket,
    Key: `${adoptedPlace(bucket, cluster.name).prefix}${file}`,
    Body: `${JSON.stringify(adoptedSchema.parse(cluster), null, 2)}\n`,
    ContentType: 'application/json',
  };
}

/** The names that have objects in the state bucket: adopted clusters, and released ones whose root volumes are remembered. */
export function listEverAdopted(s3: S3Client, bucket: string): Promise<readonly string[]> {
  return listRuns(s3, { bucket, prefix: adoptedPrefix });
}

/** The names of all adopted clusters. */
export async function listAdopted(s3: S3Client, bucket: string): Promise<readonly string[]> {
  const found = (await listEverAdopted(s3, bucket)).map(async (name) =>
    (await listObjects(s3, { bucket, prefix: `${adoptedPrefix}${name}/${file}` }))
      .map(() => name)
      .slice(0, 1),
  );
  return (await Promise.all(found)).flat();
}
