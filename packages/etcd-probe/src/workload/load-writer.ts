import { requireResult } from '@moult/member-probe/internal/workload';
import { buildSmallWrite, type LoadWriter } from '@moult/service';
import type { GrpcKeys } from './grpc-keys.js';
import { type ConnectEtcd, openRequests } from './traffic.js';

/** The revisions that a compaction keeps: 30 seconds of the load, so that members can still be compared at a recent revision. */
const keptRevisions = 60_000;

/** The number of batches between two compactions. */
const compactEvery = 10_000;

/**
 * Writes the heavy load to one member. It also compacts the history, because every write adds a revision and etcd's own compaction keeps an
 * hour of them, which would exceed a small quota.
 */
export function createLoadWriter(
  node: string,
  connect: ConnectEtcd<Pick<GrpcKeys, 'compact' | 'writeKey'>>,
): LoadWriter {
  const member = openRequests(node, connect);
  return (batch, signal) =>
    requireResult(
      member.write(signal, async (client, options) => {
        const revision = await client.writeKey(buildSmallWrite(batch), options);
        if (batch % compactEvery === 0 && revision > keptRevisions)
          await client.compact(revision - keptRevisions, options);
      }),
    );
}
