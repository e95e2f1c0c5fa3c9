import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGunzip, createGzip } from 'node:zlib';
import { extract, pack } from 'tar-stream';
import { z } from 'zod';
import { selectRecords } from './records.js';

/** The record types of the CA's roots, private keys and configuration. Consul never renumbers them (`MessageType` in `agent/structs`). */
const caTypes: ReadonlySet<number | 'header'> = new Set([13, 14, 15]);

/** The record type of an ACL token. */
const tokenType = 17;

/** Archives are decompressed in slices, so that the uncompressed state is never in memory as a whole. */
const sliceBytes = 64 * 1024;

/** Reads the records of the CA that certifies agents and services from a verified snapshot. They hold private keys. Empty if it has no CA. */
export function readCa(snapshot: Uint8Array): Promise<Uint8Array> {
  return buffer(selectRecords(fileOf(snapshot, 'state.bin'), (type) => caTypes.has(type)));
}

/**
 * Returns a copy of a verified snapshot with the result of `readCa` in place of its own CA, and without the tokens that have the `revoked`
 * accessors. All other records are unchanged.
 */
export async function replaceCa(
  snapshot: Uint8Array,
  ca: Uint8Array,
  revoked: readonly string[] = [],
): Promise<Uint8Array> {
  const isKept = (type: number | 'header', record: Buffer): boolean =>
    type === tokenType ? !revoked.some((accessor) => record.includes(accessor)) : !caTypes.has(type);
  const state = async function* (): AsyncGenerator<Uint8Array> {
    yield* selectRecords(fileOf(snapshot, 'state.bin'), isKept);
    yield ca;
  };
  // Measure the new state in a first pass, because the tar header must give its size before its content.
  const { size, sum } = await measure(state());
  const before = z
    .looseObject({})
    .parse(JSON.parse((await buffer(fileOf(snapshot, 'meta.json'))).toString()));
  const meta = JSON.stringify({ ...before, Size: size });
  const archive = pack();
  const write = async (): Promise<void> => {
    archive.entry({ name: 'meta.json' }, meta);
    await pipeline(state(), archive.entry({ name: 'state.bin', size }));
    const metaSum = createHash('sha256').update(meta).digest('hex');
    archive.entry({ name: 'SHA256SUMS' }, `${metaSum}  meta.json\n${sum}  state.bin\n`);
    archive.finalize();
  };
  const [compressed] = await Promise.all([pipeline(archive, createGzip(), buffer), write()]);
  return compressed;
}

async function measure(
  chunks: AsyncIterable<Uint8Array>,
): Promise<{ readonly size: number; readonly sum: string }> {
  const hash = createHash('sha256');
  let size = 0;
  for await (const chunk of chunks) {
    hash.update(chunk);
    size += chunk.byteLength;
  }
  return { size, sum: hash.digest('hex') };
}

async function* fileOf(snapshot: Uint8Array, name: string): AsyncGenerator<Uint8Array> {
  const slices = Array.from({ length: Math.ceil(snapshot.byteLength / sliceBytes) }, (_, at) =>
    snapshot.subarray(at * sliceBytes, (at + 1) * sliceBytes),
  );
  const gunzip = createGunzip({ chunkSize: sliceBytes });
  const archive = extract();
  Readable.from(slices)
    .pipe(gunzip)
    .once('error', (error) => archive.destroy(error))
    .pipe(archive);
  try {
    for await (const file of archive) {
      if (file.header.name === name) {
        yield* file as AsyncIterable<Uint8Array>;
        return;
      }
      file.resume();
    }
    throw new Error(`The snapshot has no ${name}.`);
  } finally {
    gunzip.destroy();
  }
}
