import { createHash } from 'node:crypto';
import { type MemberRequest, MemberUnreadable } from './errors.js';

/** Where a snapshot's bytes go. A rejected write ends the download. */
export interface ByteSink {
  write(chunk: Uint8Array): Promise<void>;
}

/** The size and checksum of a downloaded snapshot. */
export interface SnapshotReceived {
  readonly bytes: number;
  /** The SHA-256 of the received bytes, in hexadecimal. */
  readonly sha256: string;
  /** Set if the member first saved it on its own volume. */
  readonly isStaged?: true;
}

/** A function that consumes the body of a snapshot download, chunk by chunk. */
export type Take = (pieces: AsyncIterable<Uint8Array>, asked: MemberRequest) => Promise<SnapshotReceived>;

/**
 * Streams a snapshot into the sink. Rejects with `MemberUnreadable` beyond `maxBytes`. The sink's own errors are passed on unchanged, so
 * that a full local disk is not reported as an unreachable member.
 */
export async function receiveSnapshot(
  { sink, maxBytes }: { readonly sink: ByteSink; readonly maxBytes: number },
  download: (take: Take) => Promise<SnapshotReceived>,
): Promise<SnapshotReceived> {
  let sinkFailed: { readonly error: unknown } | null = null;
  const take: Take = async (pieces, asked) => {
    const hash = createHash('sha256');
    let bytes = 0;
    for await (const piece of pieces) {
      bytes += piece.byteLength;
      if (bytes > maxBytes)
        throw new MemberUnreadable(asked, `a snapshot longer than ${String(maxBytes)} bytes`);
      hash.update(piece);
      await sink.write(piece).catch((error: unknown) => {
        sinkFailed = { error };
        throw error;
      });
    }
    return { bytes, sha256: hash.digest('hex') };
  };
  return download(take).catch((error: unknown) => {
    throw sinkFailed === null ? error : sinkFailed.error;
  });
}
