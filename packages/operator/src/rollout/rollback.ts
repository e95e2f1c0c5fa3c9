import { findImage } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import { isLockedOut } from '../provisioned/stack/choose-spec.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { checkAccount } from '../provisioned/preflight/check-account.js';
import { CommandFailed, type ExitCode, type Reason } from '@moult/service';
import { askOnce, type Confirm, confirmWriteLoss } from './confirm-write-loss.js';
import { resumeRollout } from './run-rollout.js';
import { currentRun, journalOf, type RunSeen } from './current-run.js';
import { firstRelease } from './next-action.js';
import { decideAction } from '../provisioned/rollout/observe-situation.js';
import { type ReleaseImage, rollbackImage, type RunOrigin } from '../provisioned/rollout/run-origin.js';
import { applyStack } from '../provisioned/commands/apply-stack.js';
import { recordControl } from './control-run.js';
import { sessionOfPrevious, resumeRun } from './resume-run.js';
import { reportRunEnd } from '../render/describe-run-end.js';
import { preflightRollout, rollOut } from './roll-out.js';

/**
 * Returns the cluster to the image that its last run started from, in this release or the previous one. Without such a record, or with
 * `to` set to `previous-release`, it goes to the previous release. A stopped run is aborted first, once the rollback is known to be possible.
 * `ask` confirms a rollback that loses writes; without it such a rollback is refused.
 */
export async function rollback(
  session: ClusterSession,
  ask: Confirm = () => Promise.resolve(false),
  to: 'previous-image' | 'previous-release' = 'previous-image',
): Promise<ExitCode> {
  const confirm = askOnce(ask);
  await session.login();
  const { action, seen } = await decideAction(session, 'rollback');
  if (action.kind === 'resume') return resumeRun(session, { run: action.run, seen });
  const has = action.kind === 'roll' ? action.description : action.run.description;
  const image = to === 'previous-image' ? rollbackImage(seen, session.release.name, has) : undefined;
  const { back, origin } = await rollbackTarget(session, has, image);
  const order = { intent: 'rollback', has, confirm, origin } as const;
  if (action.kind === 'roll') return rollOut(back, { ...order, seen });
  const { record } = action.run;
  // The checks need SSH access to the members.
  const here = (await isLockedOut(session, has)) ? (await applyStack(session)).description : has;
  await checkBeforeAbort(back, here, seen, confirm);
  if (action.wish === 'to-record')
    await recordControl(session, journalOf(session, record.run), { kind: 'abort', because: 'rollback' });
  const end = await resumeRollout(session, here, await currentRun(session));
  if (end.kind !== 'finished') return reportRunEnd(session, end, session.typed.other('rollback'));
  const out = end.left.length === 0 ? '' : `; still out: ${end.left.join(', ')}`;
  session.say(`the ${record.intent} is aborted${out}`);
  return rollOut(back, { ...order, has: here, seen: await currentRun(session) });
}

/** The session that applies the rollback, and what its run records. */
async function rollbackTarget(
  session: ClusterSession,
  has: ClusterDescription,
  image: ReleaseImage | undefined,
): Promise<{ readonly back: ClusterSession; readonly origin: RunOrigin }> {
  const { name, previous } = session.release;
  if (image?.release === name) {
    const back = await pinnedTo(sessionOfPrevious(session, session.release), has, image);
    // It records its own target, so that a repeated `rollback` goes no further back.
    if (back !== null) return { back, origin: { from: image } };
    throw CommandFailed.of(
      'image-not-found',
      4,
      `Cannot roll back: the previous image ${image.imageId} was removed or revoked. Build a working image, abort any stopped run, and upgrade.`,
      session.typed.build?.(session.release.image),
    );
  }
  if (previous === undefined) {
    const { reason, exitCode, because } = firstRelease(name);
    throw CommandFailed.of(reason, exitCode, because);
  }
  const back = sessionOfPrevious(session, previous);
  // If the exact image is gone, the newest one of that release serves.
  const exact = image?.release === previous.name ? await pinnedTo(back, has, image) : null;
  return { back: exact ?? back, origin: {} };
}

/** The session with this image chosen. Null if the image is no longer usable. */
async function pinnedTo(
  session: ClusterSession,
  has: ClusterDescription,
  { imageId }: ReleaseImage,
): Promise<ClusterSession | null> {
  const { clients, release, config, typed } = session;
  const newest = await findImage(clients.ec2Reads, release.image);
  if (newest.kind === 'found' && newest.image.id === imageId)
    return has.imageId === imageId ? session : { ...session, config: { ...config, imageId: 'by-name' } };
  if ((await findImage(clients.ec2Reads, release.image, imageId)).kind === 'none') return null;
  const unpin = typed.by(release.name, 'upgrade', '--image-id by-name');
  session.say(`a rollback pins the cluster to ${imageId}; to return to the newest image later: ${unpin}`);
  return { ...session, config: { ...config, imageId } };
}

/** Refusals that an abort can remove: it brings the current node back and restores the service's settings. */
const curedByAbort: readonly Reason[] = ['unhealthy-beyond-tolerance', 'zone-lost', 'unsafe-setting'];

/** Safety rule: a refused rollback leaves the stopped run as it is, so that it can still be resumed. */
async function checkBeforeAbort(
  back: ClusterSession,
  has: ClusterDescription,
  seen: RunSeen,
  confirm: Confirm,
): Promise<void> {
  await checkAccount(back, has);
  const planned = await preflightRollout(back, 'rollback', has, seen).catch((error: unknown) => {
    const reasons = error instanceof CommandFailed ? error.reasons : [];
    if (reasons.length > 0 && reasons.every((reason) => curedByAbort.includes(reason))) return null;
    throw error;
  });
  if (planned?.kind === 'planned') await confirmWriteLoss(planned.plan, confirm);
}
