import { setImmediate } from 'node:timers/promises';
import { gunzipSync } from 'node:zlib';
import unbzip2 from 'unbzip2-stream';

/** The bzip2 decoder is synchronous and needs seconds for a large index. It pauses after each piece, so that other downloads continue. */
const pieceBytes = 64 * 1024;

/** Decompresses a file whose name ends with `.gz` or `.bz2`, and returns any other unchanged. Rejects if the data is corrupt. */
export async function decompress(name: string, content: Buffer): Promise<Buffer> {
  if (name.endsWith('.gz')) return gunzipSync(content);
  if (!name.endsWith('.bz2')) return content;
  const blocks: Buffer[] = [];
  // `pipeline` can wait forever for this legacy stream. Without an error listener, `write` and `end` throw its errors.
  const decoder = unbzip2().on('data', (block: Buffer) => blocks.push(block));
  for (let start = 0; start < content.length; start += pieceBytes) {
    decoder.write(content.subarray(start, start + pieceBytes));
    await setImmediate();
  }
  decoder.end();
  return Buffer.concat(blocks);
}
