import { createHash } from 'node:crypto';
import type { StoredFile } from '@moult/member-probe/internal';
import { readBoltEntries } from './bolt.js';
import { BoltDamaged } from './bolt-page.js';
import { crc32c } from './crc32c.js';

/** A summary of a snapshot. `hash` and `keys` match the output of `etcdctl snapshot status`. */
interface SnapshotContent {
  readonly revision: number;
  readonly keys: number;
  readonly hash: number;
  /** The size of the database in bytes, without the trailing checksum. */
  readonly bytes: number;
}

/** The result of inspecting a snapshot: its summary if it is intact, or a one-sentence description of the defect. */
export type SnapshotVerdict =
  | ({ readonly kind: 'good' } & SnapshotContent)
  | { readonly kind: 'bad'; readonly because: string };

const sumBytes = 32;
/** The size of a disk sector. A database file is a whole number of sectors, so any remaining bytes of a snapshot are its checksum. */
const sectorBytes = 512;
const pieceBytes = 1024 * 1024;

/**
 * Verifies an etcd snapshot: a database file followed by its SHA-256. It recomputes the checksum and reads every key. Rejects only if the
 * file cannot be read.
 */
export async function inspectSnapshot(file: StoredFile): Promise<SnapshotVerdict> {
  const bytes = file.size - sumBytes;
  if (bytes <= 0 || bytes % sectorBytes !== 0) {
    return bad(`${String(file.size)} bytes is not the size of a database file with a checksum`);
  }
  const hash = createHash('sha256');
  for (let at = 0; at < bytes; at += pieceBytes)
    hash.update(await file.read(at, Math.min(pieceBytes, bytes - at)));
  const stated = await file.read(bytes, sumBytes);
  if (!hash.digest().equals(stated)) return bad('its data does not match its checksum');
  try {
    return { kind: 'good', bytes, ...(await readContent(file)) };
  } catch (error) {
    if (error instanceof BoltDamaged) return bad(error.message);
    throw error;
  }
}

async function readContent(file: StoredFile): Promise<Omit<SnapshotContent, 'bytes'>> {
  let [hash, keys, revision] = [0, 0, 0];
  let buckets = 0;
  for await (const entry of readBoltEntries(file)) {
    if (entry.kind === 'bucket') {
      buckets += 1;
      hash = crc32c(hash, entry.name);
      continue;
    }
    const { bucket, key, value } = entry;
    hash = crc32c(crc32c(hash, key), value);
    keys += 1;
    if (!bucket.equals(keyBucket)) continue;
    // In the bbolt bucket that holds etcd's data, each key is an 8-byte big-endian revision followed by a sub-revision.
    if (key.byteLength < 8) throw new BoltDamaged('a database key is not a valid revision');
    revision = Number(key.readBigUInt64BE(0));
  }
  if (buckets === 0) throw new BoltDamaged('the database is empty');
  return { hash, keys, revision };
}

const keyBucket = Buffer.from('key');

function bad(because: string): SnapshotVerdict {
  return { kind: 'bad', because };
}
