import { subjectOf } from '../../journal/progress.js';
import { holds, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import type { ObservedVolumeSnapshot } from '../../model/observation.js';
import { rootProgress, rootVolume } from '../root-site.js';
import { keyOf, type NodeSite } from '../site.js';

/** Gate: the idle data volume was snapshotted during this attempt. A failed snapshot is taken again. */
export function dataSnapshotTaken(here: NodeSite): Verdict {
  const state = subjectOf(here.progress, here.subject).steps['snapshot-volume'];
  const id = state === undefined || state.kind === 'started' ? undefined : state.result['snapshot'];
  return taken(here, {
    id: typeof id === 'string' ? id : null,
    seen: here.observation.cloud.snapshots,
    step: 'snapshot-volume',
  });
}

/** Gate: the old root volume was snapshotted. A node without a root volume passes. */
export function rootSnapshotTaken(here: NodeSite): Verdict {
  const root = rootProgress(here);
  if (root === undefined && rootVolume(here) === null)
    return holds('root-snapshot', 'it has no root volume to snapshot');
  return taken(here, { id: root?.snapshot ?? null, seen: rootSnapshots(here), step: 'snapshot-root' });
}

/**
 * Gate: the snapshot of the old root volume is complete, which is required before restoring it or deleting the volume. `failed` is the step
 * to repeat if the snapshot fails. A node that still runs on that volume passes, unless it has failed to boot from it.
 */
export function rootSnapshotComplete(
  failed: 'snapshot-root' | 'complete-snapshot',
): (here: NodeSite) => Verdict {
  return (here) => {
    const on = 'root-snapshot-complete';
    const root = rootProgress(here);
    if (root === undefined || root.old === null || (root.old === rootVolume(here) && root.old !== root.mute))
      return holds(on, 'no root volume is deleted');
    const { old, snapshot } = root;
    const state = rootSnapshots(here).find(({ id }) => id === snapshot)?.state ?? 'not visible';
    if (state === 'completed') return holds(on, `${snapshot ?? ''} holds ${old}`);
    return state === 'error'
      ? reopen(on, failed, `${snapshot ?? ''} of ${old} failed`)
      : notYet(on, `the snapshot of ${old} is ${state}`, { state });
  };
}

/** Whether the newest snapshot of the old root volume has failed. */
export function rootSnapshotFailed(here: NodeSite): boolean {
  const id = rootProgress(here)?.snapshot;
  return rootSnapshots(here).some((one) => one.id === id && one.state === 'error');
}

function rootSnapshots({ observation }: NodeSite): readonly ObservedVolumeSnapshot[] {
  return observation.cloud.roots?.snapshots ?? [];
}

interface Wanted {
  readonly id: string | null;
  readonly seen: readonly ObservedVolumeSnapshot[];
  readonly step: 'snapshot-volume' | 'snapshot-root';
}

/**
 * Checks that a snapshot exists. Right after the call, the API response is enough, because a snapshot is point-in-time. Later observations
 * must list it.
 */
function taken({ called, subject }: NodeSite, { id, seen, step }: Wanted): Verdict {
  const on = step === 'snapshot-volume' ? 'data-snapshot' : 'root-snapshot';
  if (id === null) return notYet(on, 'no snapshot was taken');
  const state = seen.find((one) => one.id === id)?.state;
  if (state === 'error') return reopen(on, step, `${id} failed`);
  const isFresh = called?.has(keyOf(subject, step)) === true;
  return state !== undefined || isFresh
    ? holds(on, `${id} was taken`, { snapshot: id })
    : notYet(on, `${id} is not visible yet`);
}
