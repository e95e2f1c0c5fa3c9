import type { ClusterDescription } from '@moult/cluster-stack';
import type { ExitCode } from '@moult/service';
import { upgrade } from '../provisioned/commands/operate.js';
import { observeStack } from '../provisioned/rollout/stack-target.js';
import { chooseImage } from '../provisioned/session/choose-image.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import type { StackRequest } from '../provisioned/stack/stack-request.js';
import { announceBackup, chooseBackup, explainNoBackup, keepsData } from '../rollout/backup-choice.js';
import { runningVersions } from '../rollout/finalization-state.js';
import { versionStep } from '../rollout/version-step.js';
import { backUpBeforeChange } from './backup.js';

/** Upgrades a cluster to a ready-made release, or resumes an upgrade. It takes a backup before a step that `rollback` cannot undo. */
export function upgradeWithBackup(session: ClusterSession, request: StackRequest): Promise<ExitCode> {
  const beforeRollout: StackRequest['beforeRollout'] = async (applied, stack) => {
    await request.beforeRollout?.(applied, stack);
    if (keepsData(applied)) await backUpIfIrreversible(applied, stack);
  };
  return upgrade(session, { ...request, beforeRollout });
}

/** No definition says which versions run, so the members do. */
async function backUpIfIrreversible(session: ClusterSession, stack: ClusterDescription): Promise<void> {
  const { clients, release, typed } = session;
  const { serviceVersion } = await chooseImage(clients.ec2Reads, release, stack.imageId, typed);
  const running = runningVersions((await observeStack(session, stack)).service);
  const isIrreversible = running.some(
    (from) => versionStep(from, serviceVersion, release.service).length > 0,
  );
  const whyNoBackup = explainNoBackup(release.service);
  const choice = chooseBackup({ isIrreversible, whyNoBackup }, session.backup);
  announceBackup(session.say, choice);
  if (choice.kind === 'taken') await backUpBeforeChange(session, stack);
}
