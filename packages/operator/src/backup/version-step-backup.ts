import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { observeDataVersions } from '../provisioned/rollout/data-versions.js';
import { chooseImage } from '../provisioned/session/choose-image.js';
import { announceBackup, chooseBackup, explainNoBackup } from '../rollout/backup-choice.js';
import { assessVersionStep } from '../rollout/version-step.js';
import { backUpBeforeChange } from './backup.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';

/**
 * Takes a backup if `rollback` cannot undo the step from the members' versions to the image of the applied stack. `requested` is the
 * operator's choice, if there is one.
 */
export async function backUpIfIrreversible(
  session: ClusterSession,
  stack: ClusterDescription,
  requested: boolean | undefined,
): Promise<void> {
  const { clients, release, hints } = session;
  const { serviceVersion } = await chooseImage(clients.ec2Reads, release, stack.imageId, hints);
  const step = assessVersionStep(await observeDataVersions(session, stack), serviceVersion, release.service);
  if (!step.isIrreversible) return;
  const choice = chooseBackup({ ...step, whyNoBackup: explainNoBackup(release.service) }, requested);
  announceBackup(session.say, choice);
  if (choice.kind === 'taken') await backUpBeforeChange(session, stack);
}
