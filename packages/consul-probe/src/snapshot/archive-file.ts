import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { extract } from 'tar-stream';

/** Archives are decompressed in slices, so that the uncompressed state is never in memory as a whole. */
const sliceBytes = 64 * 1024;

/** Streams one file of a verified snapshot. */
export async function* streamFile(snapshot: Uint8Array, name: string): AsyncGenerator<Uint8Array> {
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
