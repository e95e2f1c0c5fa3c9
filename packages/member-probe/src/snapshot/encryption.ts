import { hkdfSync, randomUUID } from 'node:crypto';
import {
  CommandFailed,
  decryptPart,
  encryptionOverheadBytes,
  encryptPart,
  type SnapshotKey,
  tryParseJson,
} from '@moult/service';
import { z } from 'zod';
import type { ByteSink } from '../ask/receive-snapshot.js';
import type { StoredFile } from './stored-file.js';

/** An encrypted snapshot that was changed or truncated, or whose key is wrong. */
export class SnapshotDamaged extends Error {
  override readonly name = 'SnapshotDamaged';
}

/** The first two lines of an encrypted snapshot, which are not encrypted. */
export interface SnapshotHeader {
  readonly bytes: Buffer;
  readonly location: SnapshotKey['location'];
}

/** An encrypted snapshot begins with this line. One line of JSON follows, and then the encrypted parts. */
const firstLine = 'moult encrypted snapshot\n';

/** More than the longest header, which names a region, a bucket and a prefix. */
const maxHeaderBytes = 4096;

/** The size of every part but the last, which is shorter. It is part of the stored format, and small because etcd's pages are read one by one. */
const partBytes = 64 * 1024;
const sealedBytes = partBytes + encryptionOverheadBytes;

/** Files are written and streamed in pieces of 1 MiB, which saves system calls. */
const batchBytes = 16 * partBytes;

const headerSchema = z.object({
  version: z.number(),
  key: z.object({ region: z.string(), bucket: z.string(), prefix: z.string() }),
});

/** Encrypts the bytes that `fill` writes, and passes them to `sink`. */
export async function writeEncrypted(
  sink: ByteSink,
  { location, secret }: SnapshotKey,
  fill: (sink: ByteSink) => Promise<void>,
): Promise<void> {
  const header = Buffer.from(
    `${firstLine}${JSON.stringify({ version: 1, id: randomUUID(), key: location })}\n`,
  );
  const key = deriveKey(secret, header);
  const batch = Buffer.alloc(batchBytes);
  let [filled, index] = [0, 0];
  const flush = async (parts: number): Promise<void> => {
    const sealed = Array.from({ length: parts }, (_, at) => {
      const plain = batch.subarray(at * partBytes, Math.min((at + 1) * partBytes, filled));
      return encryptPart(key, String(index + at), plain);
    });
    [filled, index] = [0, index + parts];
    await sink.write(Buffer.concat(sealed));
  };
  await sink.write(header);
  await fill({
    write: async (chunk) => {
      for (let at = 0; at < chunk.byteLength;) {
        const piece = chunk.subarray(at, at + batchBytes - filled);
        batch.set(piece, filled);
        filled += piece.byteLength;
        at += piece.byteLength;
        if (filled === batchBytes) await flush(batchBytes / partBytes);
      }
    },
  });
  // Safety rule: the file ends with a short part, even an empty one, so that a file which is cut between two parts is detected.
  await flush(Math.floor(filled / partBytes) + 1);
}

/**
 * Reads the header of a snapshot file. Null if the file is not encrypted.
 * @throws {SnapshotDamaged} if the header is invalid, and {@link CommandFailed} (1) if a newer Moult wrote it.
 */
export async function readHeader(file: StoredFile, path: string): Promise<SnapshotHeader | null> {
  const start = await file.read(0, maxHeaderBytes);
  if (start.toString('latin1', 0, firstLine.length) !== firstLine) return null;
  const bytes = start.subarray(0, start.indexOf('\n', firstLine.length) + 1);
  const json = tryParseJson(bytes.subarray(firstLine.length).toString());
  if ((headerSchema.pick({ version: true }).safeParse(json).data?.version ?? 1) > 1)
    throw CommandFailed.of(
      'newer-format',
      1,
      `Update Moult: ${path} has a format that this version does not know.`,
    );
  const header = headerSchema.safeParse(json);
  if (!header.success) throw new SnapshotDamaged(`${path} has a damaged header.`);
  return { bytes, location: header.data.key };
}

/**
 * Returns the content of an encrypted file, whose reads reject with {@link SnapshotDamaged} at a damaged part.
 * @throws {SnapshotDamaged} if the file is truncated, or the key is wrong.
 */
export async function openEncrypted(
  file: StoredFile,
  path: string,
  { header, secret }: { readonly header: SnapshotHeader; readonly secret: Uint8Array },
): Promise<StoredFile> {
  const key = deriveKey(secret, header.bytes);
  const start = header.bytes.byteLength;
  const lastIndex = Math.floor((file.size - start) / sealedBytes);
  const readParts = async (first: number, last: number): Promise<Buffer> => {
    const sealed = await file.read(start + first * sealedBytes, (last - first + 1) * sealedBytes);
    try {
      const parts = Array.from({ length: last - first + 1 }, (_, at) =>
        decryptPart(key, String(first + at), sealed.subarray(at * sealedBytes, (at + 1) * sealedBytes)),
      );
      return Buffer.concat(parts);
    } catch (cause) {
      throw new SnapshotDamaged(`${path} is damaged, or its key is wrong.`, { cause });
    }
  };
  const size = lastIndex * partBytes + (await readParts(lastIndex, lastIndex)).byteLength;
  // Neighbouring pages are mostly read one after the other.
  let recent: { readonly at: number; readonly plain: Buffer } = { at: 0, plain: Buffer.alloc(0) };
  const read = async (at: number, length: number): Promise<Buffer> => {
    const end = Math.min(at + length, size);
    if (end <= at) return Buffer.alloc(0);
    let found = recent;
    if (at < found.at || end > found.at + found.plain.byteLength) {
      const first = Math.floor(at / partBytes);
      found = { at: first * partBytes, plain: await readParts(first, Math.floor((end - 1) / partBytes)) };
      recent = found;
    }
    return found.plain.subarray(at - found.at, end - found.at);
  };
  return {
    size,
    read,
    async *bytes() {
      for (let at = 0; at < size; at += batchBytes) yield await read(at, batchBytes);
    },
    [Symbol.asyncDispose]: () => file[Symbol.asyncDispose](),
  };
}

/** Each file has a key of its own, because its header has a random id. So a changed header, or a part of another file, does not decrypt. */
function deriveKey(secret: Uint8Array, header: Uint8Array): Uint8Array {
  return new Uint8Array(hkdfSync('sha256', secret, header, 'moult snapshot', 32));
}
