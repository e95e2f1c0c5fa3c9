import type { Effect, Result } from '../../journal/effect.js';
import { holds, type Verdict } from '../../journal/verdict.js';
import { answerOf } from '../../model/health.js';
import { fenced } from '../gates/fenced.js';
import { drained } from '../gates/replicas.js';
import {
  backUnlessServing,
  calledFor,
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
  voterSpared,
} from '../gates/root.js';
import {
  dataSnapshotTaken,
  rootSnapshotComplete,
  rootSnapshotFailed,
  rootSnapshotTaken,
} from '../gates/root-snapshots.js';
import { volumeSurvives } from '../gates/volume.js';
import { goesBack, memberServes, rootGuest, rootProgress, rootVolume } from '../root-site.js';
import { type Gate, guestOf, type NodeSite, type Step } from '../site.js';
import { wholeAgain } from './after.js';
import { beforeTakeDown } from './move-state.js';
import { fallbackReady, needsSnapshot, replaceEffect } from './replace-root-effect.js';

/** What must hold before any node goes down. What its instance would delete with itself matters only where an instance ends. */
const borne = beforeTakeDown.filter((gate) => gate !== volumeSurvives);

const watched = { acts: 'on-this-look', shownBy: 'a-later-look', seen: 'once' } as const;

/** Stops the service and unmounts the data volume; the instance and everything attached to it stay. */
export const takeDownInPlace: Step<NodeSite> = {
  ...watched,
  name: 'take-down',
  before: [...borne, rootReplaceable],
  act: (here) => {
    const { from } = here.move;
    // One that does not answer cannot be stopped in an orderly way, and is not taken down otherwise.
    if (from === null || guestOf(here, from) === null) return null;
    return { kind: 'stop-service', instance: from, volume: here.node.volume, ...rootNamed(here) };
  },
  after: [standsStill, drained],
  acts: 'on-a-fresh-look',
};

/** Keeps the data as it was, at rest. A snapshot of another attempt holds older data, and does not count. */
export const snapshotData: Step<NodeSite> = {
  ...watched,
  name: 'snapshot-volume',
  before: [serviceStopped],
  act: ({ plan, node }) => ({ kind: 'snapshot-volume', volume: node.volume, plan: plan.hash }),
  after: [dataSnapshotTaken],
  shownBy: 'its-answer',
};

/** Keeps the root as it was: the way back, with everything that no image has. */
export const snapshotRoot: Step<NodeSite> = {
  ...watched,
  name: 'snapshot-root',
  before: [],
  act: snapshotEffect,
  after: [rootSnapshotTaken],
  shownBy: 'its-answer',
};

/** Gives the instance another root volume; on the way back, the one that it had. */
export const replaceRoot: Step<NodeSite> = {
  ...watched,
  name: 'replace-root',
  before: [stateKept, dataVolumeHere, quorumKept, fallbackReady],
  act: replaceEffect,
  after: [rootReplaced],
  finds: (here) => ({ root: rootVolume(here) ?? '' }),
  acts: 'on-a-fresh-look',
};

/** Waits for a machine that answers from the new root. When none does, the node goes back by itself. */
export const testRoot: Step<NodeSite> = {
  ...watched,
  name: 'test-replacement',
  before: [],
  act: () => null,
  after: [rootAnswers, noEmptyStart],
  late: (here) => backUnlessServing(here, `nothing answers from ${rootVolume(here) ?? 'no root'}`),
};

/** Mounts the data unless the image has, and makes the service depend on that mount. */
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
    backUnlessServing(here, `${here.node.volume} is not mounted on ${rootVolume(here) ?? 'no root'}`),
};

/** Finds the service started by the image itself, or starts it. */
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

/** What must be seen of a node with another root: the cluster whole as ever, and the very member that it was, on its own data. */
const sameAgain: readonly Gate<NodeSite>[] = [...wholeAgain, servesFromItsData, sameMember, noEmptyStart];

/** Proves that the cluster is whole again: K passes in a row over the bake time. */
export const proveSame: Step<NodeSite> = {
  ...watched,
  name: 'prove',
  before: [],
  act: () => null,
  after: sameAgain,
  seen: 'steadily',
};

/** Waits until the snapshot of the old root is complete, and takes it again when it failed: the volume is still there. */
export const completeSnapshot: Step<NodeSite> = {
  ...watched,
  name: 'complete-snapshot',
  before: [],
  act: (here) => (rootSnapshotFailed(here) ? snapshotEffect(here) : null),
  after: [rootSnapshotComplete('complete-snapshot')],
};

/** Removes the old root volume, which was kept until everything was proved. */
export const retireOldRoot: Step<NodeSite> = {
  ...watched,
  name: 'retire-old',
  before: [...sameAgain, rootSnapshotComplete('complete-snapshot')],
  act: (here) => {
    const [volume] = leftoverRoots(here);
    return volume === undefined ? null : { kind: 'remove-root', volume };
  },
  after: [newRootKept],
  acts: 'on-a-fresh-look',
};

/**
 * The service stands still, says the machine itself. One that does not answer, of a node that was sick when the plan was made, is
 * left to the new root where the cluster bears it: nothing else gets its data.
 */
function standsStill(here: NodeSite): Verdict {
  const stopped = fenced(here);
  if (stopped.kind === 'holds' || here.move.place !== 'unhealthy' || rootGuest(here) !== null) return stopped;
  const open = borne.map((gate) => gate(here)).find(({ kind }) => kind !== 'holds');
  return open ?? holds('fenced', `${here.move.from ?? 'its instance'} does not answer, and keeps its data`);
}

/** Forth: the service stands still, and data and old root are snapshotted. Back: a snapshot that is restored must be complete. */
function stateKept(here: NodeSite): Verdict {
  if (goesBack(here))
    return needsSnapshot(here)
      ? rootSnapshotComplete('snapshot-root')(here)
      : holds('state-kept', 'no snapshot is needed');
  const called = calledFor(here);
  // The root has gone already: the same call once more only says which task it was.
  if (called !== null && called.volume !== rootVolume(here))
    return holds('state-kept', 'the old root is out');
  const verdicts = [serviceStopped, dataSnapshotTaken, rootSnapshotTaken].map((gate) => gate(here));
  return verdicts.find(({ kind }) => kind !== 'holds') ?? holds('state-kept', 'data and old root are kept');
}

/** Another node may have failed since the return was decided. A replacement that may have been called is repeated regardless. */
function quorumKept(here: NodeSite): Verdict {
  const isAboutToStop = goesBack(here) && calledFor(here) === null;
  return isAboutToStop ? voterSpared(here) : holds('others-whole', 'no voter is stopped');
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
