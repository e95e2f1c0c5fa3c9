import type { StoredFile } from '@moult/member-probe/internal';

/** A stored snapshot backed by a buffer. */
export function memoryFile(bytes: Buffer): StoredFile {
  return {
    size: bytes.byteLength,
    read: (at, length) => Promise.resolve(Buffer.from(bytes.subarray(at, at + length))),
    bytes: async function* () {
      await Promise.resolve();
      yield bytes;
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}
