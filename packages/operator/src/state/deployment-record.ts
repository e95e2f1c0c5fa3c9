import { PutObjectCommand, GetObjectCommand } from '@aws-sdk/client-s3';
import { keepUnknownKeys, type ParsedRecord, transfer, tryParseRecord } from '@moult/aws/internal';
import { CommandFailed } from '@moult/service';
import { z } from 'zod';
import {
  type ClusterSource,
  digestOf,
  type ResolvedCluster,
  resolvedSchema,
} from '../definition/resolved.js';
import { readObject } from '../account/read-object.js';
import type { RunRecords } from './current-run.js';

/** A definition with the image that runs it in one environment. */
export interface Deployed {
  readonly definition: ResolvedCluster;
  /** The pinned image, or its copy in the environment's account and region. */
  readonly imageId: string;
  /** A suffix of the release name. Only the throwaway environment of a rehearsal has one. */
  readonly variant?: string;
}

/**
 * The record of a cluster's current and previous definition in one environment. It is written under the lease, before Terraform changes
 * anything. This is a stored format.
 */
export interface DeploymentRecord {
  readonly version: 1;
  /** The definition that was last applied. Its rollout may be unfinished. */
  readonly current: Deployed;
  /** The last definition before `current` that was rolled out to every node. */
  readonly previous: Deployed | null;
  /** `back`: a rollback to `previous` has begun, or Terraform has not yet applied a `current` that keeps the instances. */
  readonly direction: 'forward' | 'back';
  /** The reason why `current` was applied without a rehearsal. */
  readonly override?: string;
  /** A digest of the inputs of the plan that was approved for `current`. */
  readonly approved?: string;
}

/** Earlier versions of Moult stored some records as version 2, which has the same keys as version 1. */
const highestVersion = 2;

const deployed = z.object({
  definition: resolvedSchema,
  imageId: z.string(),
  variant: z.string().exactOptional(),
});
const schema: z.ZodType<DeploymentRecord> = z.object({
  version: z.literal([1, highestVersion]).transform(() => 1 as const),
  current: deployed,
  previous: deployed.nullable(),
  direction: z.enum(['forward', 'back']),
  override: z.string().exactOptional(),
  approved: z.string().exactOptional(),
});

/**
 * Derives the release name of a deployment. The name is part of the launch template, so changing it replaces every instance; it therefore
 * depends only on settings that need new instances. Pure.
 */
export function releaseName({ definition, imageId, variant }: Deployed): string {
  const { name, service, instanceType, pointInTimeRecovery } = definition;
  // A node loads its certificate when it starts, so other names need new instances.
  const certificateNames = definition.network.certificateNames?.toSorted();
  const digest = digestOf({ imageId, instanceType, pointInTimeRecovery, certificateNames });
  const release = `${name}-${service.version}-${digest.slice(0, 8)}`;
  return variant === undefined ? release : `${release}-${variant}`;
}

/** Whether the change from the previous deployment to the current one needs no new instances. Pure. */
export function keepsInstances({ current, previous }: DeploymentRecord): boolean {
  return previous !== null && releaseName(previous) === releaseName(current);
}

/**
 * Returns the last deployment that was rolled out to every node. `releases` are the release names of the running instances, which take
 * precedence over the record where they are conclusive. Pure.
 */
export function settledDeployment(record: DeploymentRecord, releases: readonly string[]): Deployed {
  const { current, previous } = record;
  if (previous === null || releases.length === 0 || keepsInstances(record)) return appliedDeployment(record);
  return releases.every((one) => one === releaseName(current)) ? current : previous;
}

/** The definition and image that Terraform last applied: the previous ones if a rollback has begun, otherwise the current ones. Pure. */
export function appliedDeployment({ current, previous, direction }: DeploymentRecord): Deployed {
  return direction === 'back' ? (previous ?? current) : current;
}

/** Whether a deployment is the one that was last applied, and has not been rolled back. Pure. */
export function isCurrent(record: DeploymentRecord | null, wanted: Deployed): boolean {
  return record?.direction === 'forward' && digestOf(record.current) === digestOf(wanted);
}

/**
 * Reads a cluster's record. Null if no definition was ever applied to it. Its definitions include the keys that this version does not know.
 * @throws {CommandFailed} (1) that names the object if it is damaged, or was written by a newer Moult.
 */
export async function readDeployment(records: RunRecords): Promise<DeploymentRecord | null> {
  return (await readStored(records))?.value ?? null;
}

async function readStored({ s3, place }: RunRecords): Promise<ParsedRecord<DeploymentRecord> | null> {
  const key = `${place.prefix}definition.json`;
  const text = await readObject(s3, place.bucket, key);
  if (text === null) return null;
  const where = `s3://${place.bucket}/${key}`;
  const parsed = tryParseRecord(where, text, schema, highestVersion);
  if (parsed.kind === 'parsed') return parsed;
  const because = `${where} is damaged: ${parsed.because}. Restore an earlier version of the object.`;
  throw CommandFailed.ofInput(because);
}

/** Adds the stored record's unknown keys to `next`. Those of a deployment follow it, for example from `current` to `previous`. Pure. */
function addUnknownKeys(
  next: Pick<DeploymentRecord, 'current' | 'previous'>,
  stored: ParsedRecord<DeploymentRecord>,
): unknown {
  const { current, previous, ...known } = stored.value;
  const { current: storedCurrent, previous: storedPrevious, ...json } = z.looseObject({}).parse(stored.json);
  const deployments = [
    { value: current, json: storedCurrent },
    { value: previous, json: storedPrevious },
  ];
  const findStored = (one: Deployed | null): unknown =>
    deployments.find(({ value }) => digestOf(value) === digestOf(one))?.json ?? one;
  const record = { ...next, current: findStored(next.current), previous: findStored(next.previous) };
  return keepUnknownKeys(record, { json, value: known });
}

/** Stores the files of a definition, then the record that refers to them. Unknown keys of the stored record are kept. */
export async function writeDeployment(
  records: RunRecords,
  record: DeploymentRecord,
  contents: ClusterSource['contents'] = new Map(),
): Promise<void> {
  const { s3, place } = records;
  const { bucket: Bucket, prefix } = place;
  for (const [sha256, Body] of contents)
    await transfer(
      () => new PutObjectCommand({ Bucket, Key: `${prefix}files/${sha256}`, Body }),
      (command, options) => s3.send(command, options),
    );
  const stored = await readStored(records);
  const Body = `${JSON.stringify(stored === null ? record : addUnknownKeys(record, stored))}\n`;
  await s3.send(
    new PutObjectCommand({ Bucket, Key: `${prefix}definition.json`, Body, ContentType: 'application/json' }),
  );
}

/** Reads the stored files of a recorded definition. */
export async function readStoredSource(
  { s3, place: { bucket: Bucket, prefix } }: RunRecords,
  definition: ResolvedCluster,
): Promise<ClusterSource> {
  const { files, scripts, tests } = definition.image;
  const contents = new Map<string, Buffer>();
  for (const { sha256 } of [...files, ...scripts, ...tests]) {
    const bytes = await transfer(
      () => new GetObjectCommand({ Bucket, Key: `${prefix}files/${sha256}` }),
      async (command, options) => (await s3.send(command, options)).Body?.transformToByteArray(),
    );
    contents.set(sha256, Buffer.from(bytes ?? []));
  }
  return { definition, contents };
}
