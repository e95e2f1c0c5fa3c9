import { gated, withThrottleRetry } from '@moult/aws/internal';
import type { RunRecords } from '../state/current-run.js';
import type { LeaseName } from '../state/lease.js';
import type { OperationCommand } from '../state/operation.js';
import { withOperation, type OperationScope } from '../state/with-operation.js';
import type { Account } from './cluster/account.js';
import { type AdoptedCluster, adoptedPlace } from './cluster/record.js';

/** The work that needs a lease. */
interface AdoptedWork {
  readonly cluster: Pick<AdoptedCluster, 'name'>;
  readonly command: OperationCommand;
  readonly lease?: LeaseName;
}

/**
 * Runs work outside the engine under a lease of an adopted cluster. Once the lease is lost, the clients passed to `work` send no more requests, and
 * `still` rejects, to fence all other operations. The clients repeat throttled calls.
 * @throws {CommandFailed} (3) if another runner holds the lease or takes it over; (4) if an unfinished operation refuses the command.
 */
export function withAdoptedLease<Value>(
  account: Account,
  { cluster, command, lease = 'lease.json' }: AdoptedWork,
  work: (account: Account, still: () => Promise<void>) => Promise<Value>,
): Promise<Value> {
  const { clients, holder, say, interrupts } = account;
  return withOperation(
    createAdoptedScope(account, cluster, command),
    { holder, say, interrupts, lease },
    ({ still }) =>
      work({ ...account, clients: withThrottleRetry(gated(clients, still), interrupts.second) }, still),
  );
}

/** The scope of a command on an adopted cluster, whose runs belong to no release. */
export function createAdoptedScope(
  account: Account,
  cluster: AdoptedWork['cluster'],
  command: OperationCommand,
): OperationScope {
  return { records: runRecordsOf(account, cluster), hints: account.hints, request: { command } };
}

/** The location of an adopted cluster's runs. */
export function runRecordsOf(
  { clients, stateBucket, entries }: Account,
  { name }: AdoptedWork['cluster'],
): RunRecords {
  return { s3: clients.s3, place: adoptedPlace(stateBucket, name), entries };
}
