import type { ExitCode } from '@moult/service';
import { readMissingDataProtections, readMissingDenial } from '../defined/missing-isolation.js';
import { readMissingReleaseProtections } from '../defined/missing-protections.js';
import type { Status } from '../provisioned/commands/operate.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { printClusterStatus } from '../rollout/status.js';
import { chooseBackupLimit, readBackupStatus } from './monitoring.js';
import type { ClusterStatus } from './results.js';
import { describeWithWarnings } from './status-warnings.js';

/** The result of a ready-made release's `status --json`. It has `backup` only in production. */
export type ReleaseStatus = Pick<ClusterStatus, 'backup'> & Status;

/** Prints the current run and the health of every member of a ready-made release, and whether production's backup is overdue. */
export async function readReleaseStatus(
  session: ClusterSession,
  answer: (status: ReleaseStatus) => void,
): Promise<ExitCode> {
  const { config, release, requireRehearsal = false } = session;
  const { environment } = config;
  const limit = chooseBackupLimit({ access: {}, environment, requireRehearsal, service: release.service });
  const managed = await readProvisioned(session);
  const describe: typeof managed.describe = async () => {
    const details = await describeWithWarnings(session, managed, (running) => [
      readMissingReleaseProtections(session, running),
      readMissingDenial(session, session.hints.other('upgrade')),
      readMissingDataProtections({ service: release.service, hints: session.hints }, session, running),
    ]);
    if (details.cluster === null || limit === undefined) return details;
    return { ...details, backup: await readBackupStatus(session, undefined, limit) };
  };
  return printClusterStatus({ ...managed, describe }, answer);
}
