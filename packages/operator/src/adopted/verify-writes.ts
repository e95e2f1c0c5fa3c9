import { dirname } from 'node:path';
import type { RunReport } from '@moult/report/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { moultBuild } from '../definition/moult-build.js';
import {
  findImageChange,
  removeVerifiedUpgrade,
  writeVerifiedUpgrade,
} from '../definition/verified-upgrade.js';
import { requireTestWrites, type VerifiableCluster } from '../rollout/verify-writes/write-verification.js';
import type { AdoptedSession } from './adopted-session.js';

/** Returns the cluster as `--verify-writes` needs it. Undefined if its service has no clients for that. */
export function findVerifiable(session: AdoptedSession): VerifiableCluster | undefined {
  const { workload: loadWorkload, connection } = session.opened;
  if (loadWorkload === undefined) return undefined;
  return {
    isRequested: session.verifiesWrites === true,
    connection,
    loadWorkload,
    recordVerdict: (plan, report) => recordVerdict(session, plan, report),
  };
}

/**
 * Checks, before any change, that the cluster's writes can be verified.
 * @throws {CommandFailed} (4) if the service has no clients for that, or the members reject their requests.
 */
export async function requireVerifiable(session: AdoptedSession): Promise<void> {
  const verifiable = findVerifiable(session);
  if (verifiable !== undefined) return requireTestWrites(verifiable);
  throw CommandFailed.of(
    'not-supported',
    4,
    `--verify-writes does not support ${session.cluster.service}, because Moult has no key-value clients for its adopted clusters. A service description provides them under keyValue.`,
  );
}

/** Safety rule: only a passed upgrade of every node leaves a record, and a failed one removes an earlier record of the same change. */
async function recordVerdict(
  { account, cluster }: AdoptedSession,
  plan: Plan,
  { run, verdict }: RunReport,
): Promise<string | null> {
  const change = findImageChange(plan);
  if (change === null) return null;
  const home = dirname(account.folder);
  if (verdict.kind === 'failed') await removeVerifiedUpgrade(home, change);
  if (verdict.kind !== 'passed' || plan.skipped.length > 0) return null;
  return writeVerifiedUpgrade(home, {
    version: 2,
    ...change,
    adopted: [account.id, account.region, cluster.name].join('/'),
    run,
    descriptionDigest: plan.service.descriptionDigest,
    moult: moultBuild(),
    cloud: account.cloud.kind,
    passed: account.now().toISOString(),
  });
}
