import { listRuns } from '@moult/aws/internal';
import { errorMessage, isDescribed, nothingYet, type Plan, replay } from '@moult/rolling-upgrade/internal';
import { journalOf } from '../state/current-run.js';
import type { Account } from './cluster/account.js';
import { runRecordsOf } from './with-adopted-lease.js';
import { openAdopted } from './open-adopted.js';
import type { AdoptedCluster } from './cluster/record.js';
import { loadRecordedService } from './cluster/services.js';

/** The prefix of the sentinel keys that drivers write, one per node of a plan. */
const prefix = 'moult/sentinel/';

/** Deletes the sentinel keys with which upgrades verified the data. Prints a notice if that fails. */
export async function removeSentinels(account: Account, cluster: AdoptedCluster): Promise<void> {
  const records = runRecordsOf(account, cluster);
  const { bucket, prefix: own } = records.place;
  const runs = await listRuns(records.s3, { bucket, prefix: `${own}journal/` });
  const plans = await Promise.all(
    runs.map(async (run) => replay(nothingYet, await journalOf(records, run).read(0)).plan ?? []),
  );
  if (plans.flat().some(({ service }) => isDescribed(service))) return mentionMarker(account, cluster);
  const keys = sentinelsOf(plans.flat());
  if (keys.length === 0) return;
  try {
    await removeKeys(account, cluster, keys);
  } catch (error) {
    const because = errorMessage(error);
    account.say(`${String(keys.length)} small keys below ${prefix} stay in ${cluster.name}: ${because}`);
  }
}

/** A described service has no sentinel keys, and no call that deletes its marker. A missing description must not block the release. */
async function mentionMarker(account: Account, cluster: AdoptedCluster): Promise<void> {
  const service = await loadRecordedService(account.services, cluster).catch(() => undefined);
  if (service?.markerWrites !== undefined)
    account.say(`any data from the description's marker.write stays in ${cluster.name}, and can be deleted`);
}

/**
 * Deletes the keys through the first member that accepts the requests. Rejects with the last member's error, or if the cluster is
 * unreachable.
 */
async function removeKeys(account: Account, cluster: AdoptedCluster, keys: readonly string[]): Promise<void> {
  await using opened = await openAdopted(account, cluster);
  if (opened.writer === undefined) throw new Error(`${cluster.service} lacks the capability "keyValue"`);
  let why: unknown;
  for (const { name } of cluster.nodes) {
    try {
      const member = await opened.writer(name);
      for (const key of keys) await member.delete(key);
      return;
    } catch (error) {
      why = error;
    }
  }
  throw why;
}

/** The sentinel keys of these plans. Pure. */
export function sentinelsOf(plans: readonly Pick<Plan, 'hash' | 'moves'>[]): readonly string[] {
  return plans.flatMap(({ hash, moves }) => moves.map(({ node }) => `${prefix}${hash}/${node}`));
}
