import type { CallOptions } from '@moult/member-probe';
import { reasonOf } from '@moult/member-probe/internal';
import type { EtcdClient } from '../client/client.js';
import type { ObservedHash, MemberReport } from './observation.js';

/**
 * Reads every reachable member's hash at the highest revision that all of them have, so that concurrent writes make no difference.
 * `clients` and `reports` correspond by index; a null client is unreachable.
 */
export function hashRound(
  clients: readonly (EtcdClient | null)[],
  reports: readonly MemberReport[],
  options: CallOptions,
): Promise<readonly ObservedHash[]> {
  const revisions = reports.flatMap(({ answer }) =>
    answer.kind === 'answered' ? [answer.status.revision] : [],
  );
  const common = Math.min(...revisions);
  return Promise.all(
    reports.map(async ({ answer }, index): Promise<ObservedHash> => {
      const client = clients[index] ?? null;
      if (answer.kind === 'silent' || client === null)
        return { kind: 'unread', because: 'it does not answer' };
      try {
        return await client.hashKv(common, options);
      } catch (error) {
        options.signal?.throwIfAborted();
        return { kind: 'unread', because: reasonOf(error) };
      }
    }),
  );
}
