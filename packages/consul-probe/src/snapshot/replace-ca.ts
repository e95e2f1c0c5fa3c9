import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { pack } from 'tar-stream';
import { z } from 'zod';
import { streamFile } from './archive-file.js';
import { recordTypes, selectRecords } from './records.js';

const caTypes: ReadonlySet<number | 'header'> = new Set([
  recordTypes.caRoot,
  recordTypes.caKey,
  recordTypes.caConfiguration,
]);

/** Reads the records of the CA that certifies agents and services from a verified snapshot. They hold private keys. Empty if it has no CA. */
export function readCa(snapshot: Uint8Array): Promise<Uint8Array> {
  return buffer(selectRecords(streamFile(snapshot, 'state.bin'), (type) => caTypes.has(type)));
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
    type === recordTypes.token ? !revoked.some((accessor) => record.includes(accessor)) : !caTypes.has(type);
  const state = async function* (): AsyncGenerator<Uint8Array> {
    yield* selectRecords(streamFile(snapshot, 'state.bin'), isKept);
    yield ca;
  };
  // Measure the new state in a first pass, because the tar header must give its size before its content.
  const { size, sum } = await measure(state());
  const before = z
    .looseObject({})
    .parse(JSON.parse((await buffer(streamFile(snapshot, 'meta.json'))).toString()));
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
