import type { Effect, Result } from '../../journal/effect.js';
import { holds, type Verdict } from '../../journal/verdict.js';
import { answerOf } from '../../model/health.js';
import { fenced } from '../gates/fenced.js';
import { imageFitsData } from '../gates/image-fits-data.js';
import { drained } from '../gates/replicas.js';
import {
  rollbackUnlessServing,
  intendedReplacement,
  dataInPlace,
  dataMounted,
  dataVolumeHere,
  leftoverRoots,
  newRootKept,
  noEmptyStart,
  rootAnswers,
  rootReplaceable,
  rootReplaced,
  sameMember,
  servesFromItsData,
  serviceStopped,
  quorumAllowsStop,
} from '../gates/root.js';
import {
  dataSnapshotTaken,
  rootSnapshotComplete,
  rootSnapshotFailed,
  rootSnapshotTaken,
} from '../gates/root-snapshots.js';
import { callsInEffect, safeToStop } from '../gates/safe-to-stop.js';
import { isInstanceSilent, isRollingBack, memberServes, rootProgress, rootVolume } from '../root-site.js';
import { type Gate, guestOf, type NodeSite, type Step } from '../site.js';
import { healthGates } from './after.js';
import { inPlaceGates } from './move-state.js';
import { fallbackReady, needsSnapshot, replaceEffect } from './replace-root-effect.js';

const watched = { acts: 'on-this-look', shownBy: 'a-later-look', seen: 'once' } as const;

/** Stops the service and unmounts the data volume. The instance keeps running, and its volumes stay attached. */
export const takeDownInPlace: Step<NodeSite> = {
  ...watched,
  name: 'take-down',
  before: [...inPlaceGates, rootReplaceable, callsInEffect, safeToStop],
  act: (here) => {
    const { from } = here.move;
    // An unreachable instance cannot stop its service cleanly, and this strategy never stops an instance.
    if (from === null || guestOf(here, from) === null) return null;
    return { kind: 'stop-service', instance: from, volume: here.node.volume, ...rootNamed(here) };
  },
  after: [isQuiesced, drained],
  acts: 'on-a-fresh-look',
};

/** Snapshots the idle data volume. A snapshot from an earlier attempt holds older data, and does not count. */
export const snapshotData: Step<NodeSite> = {
  ...watched,
  name: 'snapshot-volume',
  before: [serviceStopped],
  act: ({ plan, node }) => ({ kind: 'snapshot-volume', volume: node.volume, plan: plan.hash }),
  after: [dataSnapshotTaken],
  shownBy: 'its-answer',
};

/** Snapshots the old root volume for rollback, because it holds files that are in no image. */
export const snapshotRoot: Step<NodeSite> = {
  ...watched,
  name: 'snapshot-root',
  before: [],
  act: snapshotEffect,
  after: [rootSnapshotTaken],
  shownBy: 'its-answer',
};

/** Replaces the instance's root volume with the new image or, in a rollback, with the old root volume. */
export const replaceRoot: Step<NodeSite> = {
  ...watched,
  name: 'replace-root',
  before: [stateKept, dataVolumeHere, quorumKept, fallbackReady],
  act: replaceEffect,
  after: [rootReplaced],
  finds: (here) => ({ root: rootVolume(here) ?? '' }),
  acts: 'on-a-fresh-look',
};

/** Waits for the instance to respond from its new root volume. On timeout, the node is rolled back automatically. */
export const testRoot: Step<NodeSite> = {
  ...watched,
  name: 'test-replacement',
  before: [],
  act: () => null,
  after: [rootAnswers, noEmptyStart],
  late: (here) =>
    rollbackUnlessServing(here, `the instance is unreachable on root volume ${rootVolume(here) ?? '(none)'}`),
};

/** Mounts the data volume if the image has not done so at boot, and makes the service's unit depend on that mount. */
export const mountInPlace: Step<NodeSite> = {
  ...watched,
  name: 'mount-volume',
  before: [noEmptyStart, dataVolumeHere],
  act: (here) =>
    here.move.from === null
      ? null
      : {
          kind: 'mount-volume',
          volume: here.node.volume,
          instance: here.move.from,
          node: here.node.name,
          cluster: here.plan.cluster,
          format: 'never',
          ...rootNamed(here),
        },
  after: [dataMounted, noEmptyStart],
  late: (here) =>
    rollbackUnlessServing(
      here,
      `${here.node.volume} is not mounted on root volume ${rootVolume(here) ?? '(none)'}`,
    ),
};

/** Starts the service, unless the image has already started it. */
export const startInPlace: Step<NodeSite> = {
  ...watched,
  name: 'start-service',
  before: [noEmptyStart, dataVolumeHere, dataInPlace],
  act: (here) =>
    here.move.from === null
      ? null
      : {
          kind: 'start-service',
          instance: here.move.from,
          node: here.node.name,
          mode: 'rejoin',
          ...rootNamed(here),
        },
  after: [servesFromItsData, noEmptyStart],
  finds: servedVersion,
};

/** The health gates after a root volume replacement: the usual ones, plus the same member id and the same data volume. */
const sameMemberGates: readonly Gate<NodeSite>[] = [
  ...healthGates,
  servesFromItsData,
  sameMember,
  noEmptyStart,
];

/** Waits until the cluster has passed its health gates in consecutive observations throughout the bake time. */
export const proveSame: Step<NodeSite> = {
  ...watched,
  name: 'prove',
  before: [],
  act: () => null,
  after: [...sameMemberGates, (here) => imageFitsData(here, 'prove')],
  seen: 'steadily',
};

/** Waits for the snapshot of the old root volume to complete. A failed snapshot is retaken, since the volume still exists. */
export const completeSnapshot: Step<NodeSite> = {
  ...watched,
  name: 'complete-snapshot',
  before: [],
  act: (here) => (rootSnapshotFailed(here) ? snapshotEffect(here) : null),
  after: [rootSnapshotComplete('complete-snapshot')],
};

/** Deletes the old root volume, which was kept until the node proved healthy. */
export const retireOldRoot: Step<NodeSite> = {
  ...watched,
  name: 'retire-old',
  before: [...sameMemberGates, rootSnapshotComplete('complete-snapshot')],
  act: (here) => {
    const [volume] = leftoverRoots(here);
    return volume === undefined ? null : { kind: 'remove-root', volume };
  },
  after: [newRootKept],
  acts: 'on-a-fresh-look',
};

/**
 * Gate: the instance reports that its service is stopped. An unreachable node that was already unhealthy at planning time passes if the
 * cluster can spare it, because its data volume does not move.
 */
function isQuiesced(here: NodeSite): Verdict {
  const stopped = fenced(here);
  if (stopped.kind === 'holds' || here.move.place !== 'unhealthy' || !isInstanceSilent(here)) return stopped;
  const open = [...inPlaceGates, safeToStop].map((gate) => gate(here)).find(({ kind }) => kind !== 'holds');
  return open ?? holds('fenced', `${here.move.from ?? 'its instance'} does not answer, and keeps its data`);
}

/**
 * Gate: before an upgrade, the service is stopped and both volumes are snapshotted. Before a rollback from a snapshot, that snapshot is
 * complete.
 */
function stateKept(here: NodeSite): Verdict {
  if (isRollingBack(here))
    return needsSnapshot(here)
      ? rootSnapshotComplete('snapshot-root')(here)
      : holds('state-kept', 'no snapshot is needed');
  const called = intendedReplacement(here);
  // The root volume is already replaced, so the preconditions no longer matter: repeating the idempotent call only retrieves the task id.
  if (called !== null && called.volume !== rootVolume(here))
    return holds('state-kept', 'the old root volume is detached');
  const verdicts = [serviceStopped, dataSnapshotTaken, rootSnapshotTaken].map((gate) => gate(here));
  return (
    verdicts.find(({ kind }) => kind !== 'holds') ??
    holds('state-kept', 'the data volume and the old root volume are kept')
  );
}

/**
 * Gate: a rollback keeps the quorum, since another node may have failed after it was decided. A call that may already have been made is
 * repeated regardless.
 */
function quorumKept(here: NodeSite): Verdict {
  const isAboutToStop = isRollingBack(here) && intendedReplacement(here) === null;
  return isAboutToStop ? quorumAllowsStop(here) : holds('others-whole', 'no voter is stopped');
}

function snapshotEffect(here: NodeSite): Effect | null {
  const volume = rootProgress(here)?.old ?? rootVolume(here);
  if (volume === null || here.move.from === null) return null;
  return { kind: 'snapshot-root', volume, instance: here.move.from, plan: here.plan.hash };
}

/** Records the version of a member that already serves from its data, so that an abort does not downgrade it after a crash. */
function servedVersion(here: NodeSite): Result {
  const answer = answerOf(here.observation, here.node.name, here.plan.settings.freshMs);
  return answer !== null && memberServes(here) ? { served: answer.version } : {};
}

function rootNamed(here: NodeSite): { readonly root?: string } {
  const root = rootVolume(here);
  return root === null ? {} : { root };
}
