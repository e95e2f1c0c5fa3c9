import { byId } from '../../model/index-of.js';
import type { ObservedVolume } from '../../model/observation.js';
import { holds, no, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import { subjectOf } from '../../journal/progress.js';
import { keyOf, type NodeSite, othersOf } from '../site.js';

/** The last observed state of the node's data volume. */
export function volumeOf({ observation, node }: NodeSite): ObservedVolume | undefined {
  return byId(observation.cloud.volumes).get(node.volume);
}

/** Whether the volume is attached to the replacement. */
export function isAtReplacement(here: NodeSite): boolean {
  const attachment = volumeOf(here)?.attachment;
  return attachment?.kind === 'attached' && attachment.instance === here.replacement;
}

/** Gate: the volume is detached, or already attached to the replacement. */
export function volumeReleased(here: NodeSite): Verdict {
  const on = 'volume-released';
  const attachment = volumeOf(here)?.attachment;
  if (attachment === undefined) return notYet(on, `${here.node.volume} is not visible`);
  if (attachment.kind === 'free') return holds(on, `${here.node.volume} is free`);
  if (attachment.instance === here.replacement)
    return holds(on, `${here.node.volume} is attached to the replacement`);
  return notYet(on, `${here.node.volume} is ${attachment.kind} (${attachment.instance})`, { ...attachment });
}

/**
 * Whether the cloud has accepted the detach from an instance that confirmed a clean unmount, and has not yet reported the
 * volume as free. That report comes seconds late, and neither the snapshot nor the attach needs it: the data is flushed,
 * and the cloud rejects the attach until the detach is complete.
 */
export function isDetachingCleanly(here: NodeSite): boolean {
  if (subjectOf(here.progress, here.subject).steps['detach-volume']?.kind !== 'acted') return false;
  const attachment = volumeOf(here)?.attachment;
  if (attachment === undefined || attachment.kind === 'free') return false;
  return attachment.instance === unmountedBy(here);
}

/** The instance whose confirmation of a clean unmount is in the journal, or null. */
function unmountedBy({ progress, subject }: NodeSite): string | null {
  const down = subjectOf(progress, subject).steps['take-down'];
  if (down?.kind !== 'passed' || down.effect?.kind !== 'stop-service') return null;
  return down.result['unmounted'] === 'yes' ? down.effect.instance : null;
}

/** Gate: the volume's content is final, because it is detached or is being detached after a clean unmount. */
export function volumeAtRest(here: NodeSite): Verdict {
  return isDetachingCleanly(here)
    ? holds('volume-released', `${here.node.volume} is unmounted and being detached`)
    : volumeReleased(here);
}

/**
 * Gate before the attach: the volume is still detached. A stale read can make a detach look complete, so it is repeated if another instance
 * turns out to have the volume.
 */
export function volumeStillReleased(here: NodeSite): Verdict {
  if (isDetachingCleanly(here)) return volumeAtRest(here);
  const attachment = volumeOf(here)?.attachment;
  if (attachment?.kind === 'attached' && attachment.instance !== here.replacement) {
    return reopen(
      'volume-still-released',
      'detach-volume',
      `${here.node.volume} is still attached to ${attachment.instance}`,
    );
  }
  return volumeReleased(here);
}

/** Gate: the volume is attached to the replacement. */
export function volumeHome(here: NodeSite): Verdict {
  const attachment = volumeOf(here)?.attachment.kind ?? 'not visible';
  return isAtReplacement(here)
    ? holds('volume-home', `${here.node.volume} is attached to ${here.replacement ?? ''}`)
    : notYet('volume-home', `${here.node.volume} is ${attachment}`, { attachment });
}

/** Gate: terminating the node's old instances would not delete the data volume. DeleteOnTermination must have been read, and be off. */
export function volumeSurvives(here: NodeSite): Verdict {
  const on = 'volume-survives';
  for (const one of othersOf(here)) {
    if (one.deletesOnTermination === 'unread')
      return notYet(on, `the DeleteOnTermination settings of ${one.id} could not be read`);
    if (one.deletesOnTermination.includes(here.node.volume)) {
      return no(on, `${here.node.volume} would be deleted together with ${one.id}`, { instance: one.id });
    }
  }
  return holds(on, `${here.node.volume} outlives its instances`);
}

/** Gate: a snapshot of the volume was taken for this plan. A blank volume needs none. */
export function snapshotTaken(here: NodeSite): Verdict {
  const on = 'snapshot-taken';
  if (volumeOf(here)?.history === 'blank') return holds(on, 'the volume is blank');
  const mine = here.observation.cloud.snapshots.filter(
    (one) => one.volume === here.node.volume && one.plan === here.plan.hash,
  );
  const good = mine.find((one) => one.state !== 'error');
  const told = justRequestedSnapshot(here);
  if (good !== undefined || (mine.length === 0 && told !== null)) {
    const snapshot = good?.id ?? told ?? '';
    return holds(on, `${snapshot} holds the previous data`, { snapshot });
  }
  return mine.length > 0 ? no(on, 'the snapshot failed') : notYet(on, 'no snapshot is visible yet');
}

/**
 * The id of the snapshot that was just requested, which the current observation is too old to list. Later observations must list it, except
 * while the attach is retried after a confirmed unmount. Then the API response is trusted for `freshMs`, because the snapshot listing lags
 * as much as the volume's state.
 */
function justRequestedSnapshot(here: NodeSite): string | null {
  const { called, subject, progress, observation, plan } = here;
  const state = subjectOf(progress, subject).steps['snapshot-volume'];
  if (state === undefined || state.kind === 'started') return null;
  // Trust the snapshot call's response only if this process received it recently. Otherwise the snapshot may have been deleted since.
  const isRecent = state.at >= progress.attachedAt && observation.at - state.at <= plan.settings.freshMs;
  const isRetrying = unmountedBy(here) !== null && isRecent;
  if (!isRetrying && called?.has(keyOf(subject, 'snapshot-volume')) !== true) return null;
  const { snapshot } = state.result;
  return typeof snapshot === 'string' ? snapshot : null;
}
