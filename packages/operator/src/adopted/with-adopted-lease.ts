import { gated, S3Lease } from '@moult/aws';
import { withLease } from '../account/held-lease.js';
import { runnerClock } from '../program/runner-clock.js';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';

/** What only one command at a time may do to an adopted cluster: take out its members, or try an image beside them. */
type Lease = 'check-image.json' | 'lease.json';

/**
 * Does work that the engine knows nothing of under a lease of an adopted cluster. The clients of the account that it is given send nothing once
 * the lease is lost; `still` rejects then, for what goes past them.
 * @throws {CommandFailed} (3) when somebody else holds it, or took it meanwhile.
 */
export function withAdoptedLease<Value>(
  account: Account,
  { cluster, lease: name }: { readonly cluster: Pick<AdoptedCluster, 'name'>; readonly lease: Lease },
  work: (account: Account, still: () => Promise<void>) => Promise<Value>,
): Promise<Value> {
  const { clients, stateBucket, holder, say, interrupts, typed } = account;
  const clock = runnerClock();
  const now = (): number => clock.now();
  const lease = new S3Lease(clients.s3, { ...adoptedPlace(stateBucket, cluster.name), name }, now);
  const who = { holder, say, signal: interrupts.first, again: typed.again, look: typed.again, now };
  return withLease(lease, who, ({ still }) => work({ ...account, clients: gated(clients, still) }, still));
}
