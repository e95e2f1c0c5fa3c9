import type { CallOptions } from '@moult/member-probe';
import {
  type ByteSink,
  downloadOptions,
  receiveSnapshot as receive,
  type SnapshotReceived,
} from '@moult/member-probe/internal';
import { type Caller, withAnswer } from './ask.js';

/** The default size limit of a snapshot: 2 GiB, far above Consul's usual data size. */
const defaultMaxSnapshotBytes: number = 2 * 1024 ** 3;

/** How long a snapshot's download may receive nothing (ms). Consul writes the whole archive before it sends the first byte. */
const stallMs = 300_000;

/**
 * Takes a snapshot and streams it to the sink. Consul sends no Content-Length, so only inspecting the archive detects a truncated download.
 * With `isStale`, it is the queried server's own state, which needs no leader.
 */
export function receiveSnapshot(
  caller: Caller,
  sink: ByteSink,
  options: CallOptions & { readonly maxBytes?: number; readonly isStale?: boolean },
): Promise<SnapshotReceived> {
  const maxBytes = options.maxBytes ?? defaultMaxSnapshotBytes;
  const path = options.isStale === true ? '/v1/snapshot?stale' : '/v1/snapshot';
  const question = { ...downloadOptions(options, stallMs), method: 'GET', path } as const;
  return receive({ sink, maxBytes }, (take) =>
    withAnswer(caller, question, ({ body }, asked) => take(body, asked)),
  );
}
