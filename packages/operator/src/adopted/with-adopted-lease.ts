import { gated } from '@moult/aws';
import { withLease } from '../account/held-lease.js';
import { openLease } from '../operations/lease.js';
import { runnerClock } from '../program/runner-clock.js';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';

/** The leases of an adopted cluster: one for image trials, and one for stopping members. */
type Lease = 'check-image.json' | 'lease.json';

/**
 * Runs work outside the engine under a lease of an adopted cluster. Once the lease is lost, the clients passed to `work` send no more requests, and
 * `still` rejects, to fence all other operations.
 * @throws {CommandFailed} (3) if another runner holds the lease or takes it over.
 */
export function withAdoptedLease<Value>(
  account: Account,
  { cluster, lease: name }: { readonly cluster: Pick<AdoptedCluster, 'name'>; readonly lease: Lease },
  work: (account: Account, still: () => Promise<void>) => Promise<Value>,
): Promise<Value> {
  const { clients, stateBucket, holder, say, interrupts, typed } = account;
  const clock = runnerClock();
  const now = (): number => clock.now();
  const lease = openLease({ s3: clients.s3, place: adoptedPlace(stateBucket, cluster.name) }, now, name);
  const who = { holder, say, signal: interrupts.first, again: typed.again, look: typed.again, now };
  return withLease(lease, who, ({ still }) => work({ ...account, clients: gated(clients, still) }, still));
}
