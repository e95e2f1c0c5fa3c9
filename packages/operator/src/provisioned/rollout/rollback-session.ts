import { findImage, type RunRecord } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import type { Config } from '../../account/settings/config.js';
import { firstRelease } from '../../rollout/next-action.js';
import type { DesiredDeployment } from '../release/desired-deployment.js';
import type { ClusterSession, CommandSession } from '../session/cluster-session.js';
import type { ReleaseImage, RunOrigin } from './run-origin.js';

/** Returns the session that performs a rollback, and the image to record as the target of any later rollback. */
export async function chooseRollbackSession(
  session: CommandSession,
  current: ClusterDescription,
  image: ReleaseImage | undefined,
): Promise<{ readonly back: CommandSession; readonly origin: RunOrigin }> {
  const { name, previous } = session.release;
  if (image?.release === name) {
    const back = await pinSessionToImage(sessionOfPrevious(session, session.release), current, image);
    // Records the rollback's target as the image that it started from, so that a repeated `rollback` goes no further back.
    if (back !== null) return { back, origin: { from: image } };
    throw CommandFailed.of(
      'image-not-found',
      4,
      `Cannot roll back: the previous image ${image.imageId} was removed or revoked. Build a working image, abort any stopped run, and upgrade.`,
      session.hints.build?.(session.release.image),
    );
  }
  if (previous === undefined) {
    const { reason, exitCode, because } = firstRelease(name);
    throw CommandFailed.of(reason, exitCode, because);
  }
  const back = sessionOfPrevious(session, previous);
  // If the recorded image no longer exists, the previous release's newest image is used instead.
  const exact = image?.release === previous.name ? await pinSessionToImage(back, current, image) : null;
  return { back: exact ?? back, origin: {} };
}

/** Returns the session configured to roll out exactly this image; null if the image is no longer usable. */
async function pinSessionToImage(
  session: CommandSession,
  current: ClusterDescription,
  { imageId }: ReleaseImage,
): Promise<CommandSession | null> {
  const { clients, release, config, hints } = session;
  const newest = await findImage(clients.ec2Reads, release.image);
  if (newest.kind === 'found' && newest.image.id === imageId)
    return current.imageId === imageId ? session : { ...session, config: { ...config, imageId: 'by-name' } };
  if ((await findImage(clients.ec2Reads, release.image, imageId)).kind === 'none') return null;
  const unpin = hints.by(release.name, 'upgrade', '--image-id by-name');
  session.say(
    `a rollback pins the cluster to ${imageId}; to return to the newest image later: ${unpin.text}`,
  );
  return { ...session, config: { ...config, imageId } };
}

/** The session for the release that a run goes to: the command's own, or in a rollback the previous one. */
export function sessionOfRun<Session extends ClusterSession>(
  session: Session,
  { intent, release }: RunRecord,
): Session {
  const { name, previous } = session.release;
  // The release name alone does not identify a rollback, because two definitions have the same name if they differ only in settings that
  // keep the instances.
  if (previous?.name === release && (intent === 'rollback' || name !== release))
    return sessionOfPrevious(session, previous);
  return intent === 'rollback' ? sessionOfPrevious(session, session.release) : session;
}

/** Returns the session for the release that a rollback goes to. It ignores `--image-id`, which names the image being rolled back from. */
export function sessionOfPrevious<Session extends ClusterSession>(
  session: Session,
  previous: DesiredDeployment,
): Session {
  if (previous.config !== undefined) return { ...session, release: previous, config: previous.config };
  const config: { -readonly [Key in keyof Config]: Config[Key] } = { ...session.config };
  delete config.imageId;
  return { ...session, release: previous, config };
}
