import { Readable } from 'node:stream';
import type { ByteSink } from '../ask/receive-snapshot.js';
import type { StoredFile } from './stored-file.js';

/** Receives a snapshot into memory, so that no copy is left on disk. Rejects if `inspect` finds it damaged. */
export async function snapshotInMemory(
  receive: (sink: ByteSink) => Promise<unknown>,
  inspect: (file: StoredFile) => Promise<{ kind: 'good' } | { kind: 'bad'; because: string }>,
): Promise<Uint8Array> {
  const chunks: Uint8Array[] = [];
  await receive({ write: (chunk) => Promise.resolve(void chunks.push(chunk)) });
  const whole = Buffer.concat(chunks.splice(0));
  const verdict = await inspect({
    size: whole.byteLength,
    read: (at, length) => Promise.resolve(whole.subarray(at, at + length)),
    bytes: () => Readable.from([whole]),
    [Symbol.asyncDispose]: () => Promise.resolve(),
  });
  if (verdict.kind === 'bad') throw new Error(`The snapshot is damaged: ${verdict.because}.`);
  return whole;
}
