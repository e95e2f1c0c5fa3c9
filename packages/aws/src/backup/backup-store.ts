import { createHash, randomBytes } from 'node:crypto';
import { GetObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { decryptPart, encryptPart, tryParseJson } from '@moult/service';
import { z } from 'zod';
import type { Clients } from '../calls/clients.js';
import { transfer } from '../calls/transfer.js';
import { listObjects, type ObjectLocation, Objects } from '../s3/objects.js';
import { readInBatches } from '../s3/read-in-batches.js';
import { removeObject, removeObjects } from '../s3/remove-objects.js';
import { keepUnknownKeys, type ParsedRecord, parseRecord } from '../s3/stored-record.js';
import type { ClusterSecrets } from '../ssm/secrets.js';

/** The description of a backup. It is stored unencrypted, and holds no secret. */
export interface BackupManifest {
  readonly version: 1;
  readonly id: string;
  readonly environment: string;
  readonly service: string;
  readonly serviceVersion: string;
  /** The data's format, if it can be older than the service version until an upgrade is finalized. */
  readonly dataFormat?: string;
  readonly release: string;
  readonly imageId: string;
  readonly requiresLogin: boolean;
  /** ISO 8601. The backup has every write that was acknowledged before this time. */
  readonly at: string;
  /** The leader's log position just before the backup, for comparing it with a survivor. */
  readonly position?: readonly number[];
  /** The original values of service settings that a run had changed temporarily. A restore sets them again. */
  readonly originalSettings?: Readonly<Record<string, string>>;
  /** When the backup expires (ISO 8601). */
  readonly expires: string;
  /** The service's snapshot in the bucket, or an EBS snapshot of a node's data volume. */
  readonly data:
    | { readonly kind: 'snapshot'; readonly bytes: number }
    | { readonly kind: 'volume'; readonly snapshot: string; readonly sizeGiB: number; readonly node: string };
  /** The EBS snapshot of every node, by its name, if each holds a part of the data. `data` is one of them, with the largest size. */
  readonly volumes?: Readonly<Record<string, string>>;
}

/** The encrypted part of a backup. */
export interface BackupContent {
  /** The service's own snapshot file. Empty if the backup is an EBS snapshot, or if `stream` is set. */
  readonly snapshot: Uint8Array;
  /** Reads a snapshot that may not fit into memory from its start, in chunks of at most 8 MiB. */
  readonly stream?: () => AsyncIterable<Uint8Array>;
  readonly saved: ReadonlyMap<string, string>;
}

const manifestSchema: z.ZodType<BackupManifest> = z.object({
  version: z.literal(1),
  id: z.string().regex(/^\d{8}-\d{6}$/),
  environment: z.string(),
  service: z.string(),
  serviceVersion: z.string(),
  dataFormat: z.string().exactOptional(),
  release: z.string(),
  imageId: z.string(),
  requiresLogin: z.boolean(),
  at: z.iso.datetime(),
  position: z.array(z.number()).exactOptional(),
  originalSettings: z.record(z.string(), z.string()).exactOptional(),
  volumes: z.record(z.string(), z.string()).exactOptional(),
  expires: z.iso.datetime(),
  data: z.discriminatedUnion('kind', [
    z.object({ kind: z.literal('snapshot'), bytes: z.number().int().positive() }),
    z.object({ kind: z.literal('volume'), snapshot: z.string(), sizeGiB: z.number(), node: z.string() }),
  ]),
});

/**
 * The size of each S3 object that a backup is split into. It is part of the stored format; it avoids multipart uploads and keeps retries
 * cheap.
 */
const partBytes = 8 * 1024 * 1024;

/** One object of a snapshot, and its offset in the snapshot. */
interface Part {
  readonly name: string;
  readonly start: number;
}

/** A backup that is about to be stored. */
interface NewBackup {
  readonly key: Buffer;
  readonly saved: BackupContent['saved'];
  readonly size: number;
  readonly read: (part: Part) => Promise<Uint8Array>;
  /** The manifest as it is stored. */
  readonly record: unknown;
}

/** The name of the secret with a backup's key. Pure. */
export function nameBackupKey(id: string): string {
  return `key-${id}`;
}

/** The backups of one cluster: encrypted objects in the state bucket, and one AES-256-GCM key for each backup in SSM. */
export class BackupStore {
  readonly #s3: Clients['s3'];
  readonly #objects: Objects;
  readonly #keys: Pick<ClusterSecrets, 'delete' | 'read' | 'replace'>;

  /** `records` is the cluster's location in the state bucket. */
  constructor(
    s3: Clients['s3'],
    records: ObjectLocation,
    keys: Pick<ClusterSecrets, 'delete' | 'read' | 'replace'>,
  ) {
    this.#s3 = s3;
    this.#objects = new Objects(s3, { ...records, prefix: `${records.prefix}backups/` });
    this.#keys = keys;
  }

  /** Like {@link upload}, for a snapshot in memory. */
  write(manifest: BackupManifest, { snapshot, saved }: BackupContent): Promise<void> {
    const read = (at: number, length: number): Promise<Uint8Array> =>
      Promise.resolve(snapshot.subarray(at, at + length));
    return this.upload(manifest, { size: snapshot.byteLength, read }, saved);
  }

  /** Stores a backup part by part, and reads it back. The manifest is written last, so only a verified backup is listed. */
  async upload(
    manifest: BackupManifest,
    file: { readonly size: number; read(at: number, length: number): Promise<Uint8Array> },
    saved: BackupContent['saved'],
  ): Promise<void> {
    const read = ({ start }: Part): Promise<Uint8Array> => file.read(start, partBytes);
    await this.#store(manifest, { key: randomBytes(32), saved, size: file.size, read, record: manifest });
  }

  /**
   * Like {@link upload}, for a backup of another store, whose key it keeps. `manifest` differs from the original's only in the IDs of its EBS
   * snapshots. Rejects if the original is damaged or gone.
   */
  async copyFrom(source: BackupStore, manifest: BackupManifest): Promise<void> {
    const original = await source.#readManifest(manifest.id);
    if (original === null) throw new Error(`The backup ${manifest.id} has been deleted.`);
    const key = await source.#readKey(manifest.id);
    await this.#store(manifest, {
      key,
      saved: (await source.#open(manifest)).saved,
      size: storedBytes(manifest),
      read: ({ name }) => source.#get(key, name),
      record: keepUnknownKeys(manifest, original),
    });
  }

  /** Decrypts a backup into memory. Rejects if a part is missing, changed or out of place. */
  async read(manifest: BackupManifest): Promise<BackupContent> {
    const { saved, stream } = await this.#open(manifest);
    const snapshot = Buffer.alloc(storedBytes(manifest));
    let at = 0;
    for await (const part of stream()) at += part.copy(snapshot, at);
    return { snapshot, saved };
  }

  /** Verifies a backup like {@link read}, but keeps no part in memory: the returned stream downloads them again. */
  async readAsStream(manifest: BackupManifest): Promise<BackupContent> {
    const content = await this.#open(manifest);
    await hashStream(content.stream());
    return { ...content, snapshot: new Uint8Array() };
  }

  /** The complete backups, oldest first, and the IDs of interrupted ones. Rejects if a manifest is damaged. With `newest`, it reads no further back than the newest complete one. */
  async list(
    only?: 'newest',
  ): Promise<{ readonly complete: BackupManifest[]; readonly incomplete: string[] }> {
    const { place } = this.#objects;
    const keys = await listObjects(this.#s3, place);
    const ids = new Set(keys.map((key) => key.slice(place.prefix.length).split('/')[0] ?? ''));
    const newestFirst = [...ids]
      .filter((one) => /^\d{8}-\d{6}$/.test(one))
      .sort()
      .reverse();
    const [complete, incomplete]: [BackupManifest[], string[]] = [[], []];
    const readManifest = async (id: string): Promise<void> => {
      const stored = await this.#readManifest(id);
      if (stored === null) incomplete.push(id);
      else complete.push(stored.value);
    };
    if (only === undefined) await readInBatches(newestFirst, readManifest);
    else for (const id of newestFirst) if (complete.length === 0) await readManifest(id);
    return {
      complete: complete.sort((one, other) => one.id.localeCompare(other.id)),
      incomplete: incomplete.sort(),
    };
  }

  /** Deletes a backup. Without its key, the object versions that the bucket retains are unreadable. */
  async delete(id: string): Promise<void> {
    const { bucket, prefix } = this.#objects.place;
    await removeObject(this.#s3, { bucket, key: `${prefix}${id}/manifest.json` });
    await this.#keys.delete([nameBackupKey(id)]);
    await removeObjects(this.#s3, { bucket, prefix: `${prefix}${id}/` });
  }

  async #store(manifest: BackupManifest, { key, saved, size, read, record }: NewBackup): Promise<void> {
    const { id } = manifest;
    if ((await this.#objects.read(`${id}/manifest.json`)) !== null)
      throw new Error(`The backup ${id} already exists.`);
    await this.#put(key, `${id}/secrets`, Buffer.from(JSON.stringify([...saved])));
    await this.#keys.replace(nameBackupKey(id), key.toString('base64'));
    const sent = createHash('sha256');
    for (const part of partsOf(manifest)) {
      const bytes = await read(part);
      sent.update(bytes);
      await this.#put(key, part.name, bytes);
    }
    const stored = await hashStream((await this.#open(manifest)).stream());
    if (stored !== sent.digest('hex') || size !== storedBytes(manifest))
      throw new Error(`The stored backup ${id} differs from the snapshot.`);
    await this.#objects.put(`${id}/manifest.json`, JSON.stringify(record));
  }

  async #readManifest(id: string): Promise<ParsedRecord<BackupManifest> | null> {
    const name = `${id}/manifest.json`;
    const stored = await this.#objects.read(name);
    return stored === null ? null : parseRecord(this.#objects.name(name), stored.body, manifestSchema);
  }

  async #readKey(id: string): Promise<Buffer> {
    return Buffer.from((await this.#keys.read([nameBackupKey(id)])).get(nameBackupKey(id)) ?? '', 'base64');
  }

  async #open(manifest: BackupManifest) {
    const { id } = manifest;
    const key = await this.#readKey(id);
    const secrets = tryParseJson((await this.#get(key, `${id}/secrets`)).toString());
    const saved = new Map(z.array(z.tuple([z.string(), z.string()])).parse(secrets));
    return { saved, stream: () => this.#readParts(key, manifest) };
  }

  async *#readParts(key: Buffer, manifest: BackupManifest): AsyncGenerator<Buffer> {
    let bytes = 0;
    for (const { name } of partsOf(manifest)) {
      const part = await this.#get(key, name);
      bytes += part.byteLength;
      yield part;
    }
    if (bytes !== storedBytes(manifest))
      throw new Error(`The backup ${manifest.id} does not have the size in its manifest.`);
  }

  async #put(key: Buffer, name: string, plain: Uint8Array): Promise<void> {
    const Body = encryptPart(key, name, plain);
    await transfer(
      () => new PutObjectCommand({ ...this.#at(name), Body }),
      (command, options) => this.#s3.send(command, options),
    );
  }

  async #get(key: Buffer, name: string): Promise<Buffer> {
    const sealed = await transfer(
      () => new GetObjectCommand(this.#at(name)),
      async (command, options) =>
        (await (await this.#s3.send(command, options)).Body?.transformToByteArray()) ?? new Uint8Array(),
    );
    try {
      return decryptPart(key, name, sealed);
    } catch (cause) {
      throw new Error(`${this.#objects.name(name)} is damaged, or its key is wrong.`, { cause });
    }
  }

  #at(name: string): { readonly Bucket: string; readonly Key: string } {
    const { bucket, prefix } = this.#objects.place;
    return { Bucket: bucket, Key: `${prefix}${name}` };
  }
}

async function hashStream(parts: AsyncIterable<Uint8Array>): Promise<string> {
  const hash = createHash('sha256');
  for await (const part of parts) hash.update(part);
  return hash.digest('hex');
}

function storedBytes({ data }: BackupManifest): number {
  return data.kind === 'snapshot' ? data.bytes : 0;
}

function partsOf(manifest: BackupManifest): readonly Part[] {
  return Array.from({ length: Math.ceil(storedBytes(manifest) / partBytes) }, (_, index) => ({
    name: `${manifest.id}/data-${String(index)}`,
    start: index * partBytes,
  }));
}
