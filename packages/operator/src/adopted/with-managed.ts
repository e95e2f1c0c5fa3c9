import { memoize } from '../account/memoize.js';
import type { ManagedCluster } from '../rollout/managed-cluster.js';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import { type AdoptedOptions, readManagedAdopted } from './managed-adopted.js';
import { openAdopted } from './open-adopted.js';
import { requireVerifiable } from './verify-writes.js';

/** An adopted cluster's account and record. */
export interface Adopted {
  readonly account: Account;
  readonly cluster: AdoptedCluster;
}

/** Runs `work` on the `ManagedCluster` of an adopted cluster, and closes the connections that it opened. */
export async function withManagedAdopted<Value>(
  { account, cluster }: Adopted,
  options: AdoptedOptions,
  work: (managed: ManagedCluster, open: () => ReturnType<typeof openAdopted>) => Promise<Value>,
): Promise<Value> {
  await using connections = new AsyncDisposableStack();
  const open = memoize(async () => connections.use(await openAdopted(account, cluster)));
  if (options.verifyWrites === true) await requireVerifiable({ account, cluster, opened: await open() });
  return await work(await readManagedAdopted({ account, cluster }, open, options), open);
}
