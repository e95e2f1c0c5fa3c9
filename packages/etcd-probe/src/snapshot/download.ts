import { randomUUID } from 'node:crypto';
import { mkdir, open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { StoredFile } from '@moult/member-probe/internal';
import type { EtcdClient } from '../client/client.js';
import { inspectSnapshot } from './inspect.js';

/**
 * Downloads a snapshot into a temporary file, and rejects if it is damaged. The file is unlinked before it is written, so that even a killed
 * command leaves no unencrypted copy.
 */
export async function downloadSnapshot(
  member: Pick<EtcdClient, 'receiveSnapshot'>,
  folder: string,
): Promise<StoredFile> {
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const path = join(folder, `backup-${randomUUID()}`);
  const handle = await open(path, 'wx+', 0o600);
  try {
    await rm(path);
    const { bytes: size } = await member.receiveSnapshot({ write: (chunk) => handle.writeFile(chunk) });
    const file: StoredFile = {
      size,
      read: async (at, length) => {
        const { bytesRead, buffer } = await handle.read(Buffer.alloc(length), 0, length, at);
        return buffer.subarray(0, bytesRead);
      },
      bytes: () => handle.createReadStream({ start: 0, autoClose: false }) as AsyncIterable<Uint8Array>,
      [Symbol.asyncDispose]: () => handle.close(),
    };
    const verdict = await inspectSnapshot(file);
    if (verdict.kind === 'bad') throw new Error(`The snapshot is damaged: ${verdict.because}.`);
    return file;
  } catch (error) {
    await handle.close();
    throw error;
  }
}
