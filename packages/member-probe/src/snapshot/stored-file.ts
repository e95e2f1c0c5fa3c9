import { open } from 'node:fs/promises';

/** A stored snapshot. It is read in pieces, because it may not fit into memory. */
export interface StoredFile extends AsyncDisposable {
  /** The file size in bytes. */
  readonly size: number;
  /** Reads `length` bytes at an offset, or fewer at the end of the file. */
  read(at: number, length: number): Promise<Buffer>;
  /** Streams the whole file. */
  bytes(): AsyncIterable<Uint8Array>;
}

/** Opens a file as it is stored. */
export async function openStoredFile(path: string): Promise<StoredFile> {
  const file = await open(path, 'r');
  return {
    size: (await file.stat()).size,
    read: async (at, length) => {
      const { bytesRead, buffer } = await file.read(Buffer.alloc(length), 0, length, at);
      return buffer.subarray(0, bytesRead);
    },
    bytes: () => file.createReadStream({ start: 0, autoClose: false }) as AsyncIterable<Uint8Array>,
    [Symbol.asyncDispose]: () => file.close(),
  };
}
