import type { Effect, RootSource } from '../../journal/effect.js';
import { subjectOf } from '../../journal/progress.js';
import { holds, notYet, type Verdict } from '../../journal/verdict.js';
import { intendedReplacement, hasOldRoot } from '../gates/root.js';
import { isRollingBack, rootGuest, rootProgress, rootVolume } from '../root-site.js';
import type { NodeSite } from '../site.js';

/** How long (ms) a rollback tries to stop the service first. The replacement reboots the instance, which stops it in any case. */
const stopMs = 30_000;

/** The next call of the step `replace-root`; null if none is needed. */
export function replaceEffect(here: NodeSite): Effect | null {
  // A call that is already journaled as intended is repeated unchanged, whatever has been observed since.
  const called = intendedReplacement(here);
  if (called !== null) return called;
  const { from: instance } = here.move;
  if (instance === null || hasOldRoot(here)) return null;
  const volume = rootVolume(here);
  if (volume !== null && stopsFirst(here))
    return { kind: 'stop-service', instance, volume: here.node.volume, root: volume };
  const by = isRollingBack(here) ? previousRoot(here) : plannedRoot(here);
  return by === null ? null : { kind: 'replace-root', instance, by, ...(volume === null ? {} : { volume }) };
}

/** Whether the next call restores a snapshot, or cannot be made without one. */
export function needsSnapshot(here: NodeSite): boolean {
  const effect = replaceEffect(here);
  return effect === null || (effect.kind === 'replace-root' && effect.by.kind === 'snapshot');
}

/** Gate: if EC2 refused to reattach the old root volume, a rollback plan waits for that volume's snapshot to complete. */
export function fallbackReady(here: NodeSite): Verdict {
  const isNeeded = !isRollingBack(here) && rootProgress(here)?.plannedVolumeRejected === true;
  return isNeeded && plannedSnapshotState(here) === 'pending'
    ? notYet(
        'state-kept',
        `EC2 rejected the old root volume; waiting for its snapshot ${here.move.was?.snapshot ?? ''}`,
      )
    : holds('state-kept', 'no snapshot is needed');
}

/** Whether to stop the service before a rollback: a member on a rejected root volume must not keep voting while the replacement is pending. */
function stopsFirst(here: NodeSite): boolean {
  if (!isRollingBack(here) || rootGuest(here)?.service !== 'running') return false;
  const state = subjectOf(here.progress, here.subject).steps['replace-root'];
  return state?.kind === 'started' || (state?.kind === 'intended' && here.observation.at - state.at < stopMs);
}

/**
 * The source for an automatic rollback. The old volume needs no completed snapshot, but EC2 may reject it (if only the new root volume is
 * encrypted), so it is tried only once.
 */
function previousRoot(here: NodeSite): RootSource | null {
  const { old = null, snapshot = null, triedVolume } = rootProgress(here) ?? {};
  if (old !== null && triedVolume !== true && isAvailable(here, old)) return { kind: 'volume', volume: old };
  return snapshot === null ? null : { kind: 'snapshot', snapshot };
}

/**
 * The source of the new root volume: the plan's image or, in a rollback, the old root volume's snapshot. While that snapshot is incomplete,
 * the old volume itself is tried first.
 */
function plannedRoot(here: NodeSite): RootSource {
  const { plan, move } = here;
  const snapshot = move.was?.snapshot;
  if (snapshot === undefined) return { kind: 'image', image: plan.image.id };
  if (rootProgress(here)?.plannedVolumeRejected === true) return { kind: 'snapshot', snapshot };
  const volume = plan.roots?.find((one) => one.snapshot === snapshot)?.volume;
  return plannedSnapshotState(here) !== 'completed' && volume !== undefined && isAvailable(here, volume)
    ? { kind: 'volume', volume }
    : { kind: 'snapshot', snapshot };
}

function plannedSnapshotState({ observation, move }: NodeSite): string | undefined {
  return observation.cloud.roots?.snapshots.find(({ id }) => id === move.was?.snapshot)?.state;
}

function isAvailable({ observation }: NodeSite, volume: string): boolean {
  const seen = observation.cloud.roots?.volumes.find(({ id }) => id === volume);
  return seen?.attachment.kind === 'free';
}
