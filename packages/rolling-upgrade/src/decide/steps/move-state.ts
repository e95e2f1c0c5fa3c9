import { isDown } from '../../model/down.js';
import { byInstance } from '../../model/index-of.js';
import type { Effect } from '../../journal/effect.js';
import { hasPassed } from '../../journal/progress.js';
import { holds } from '../../journal/verdict.js';
import { dataRepaired } from '../gates/data-repaired.js';
import { fenced, unfenced } from '../gates/fenced.js';
import { othersWhole } from '../gates/others-whole.js';
import { quorumWithoutNode } from '../gates/quorum-without-node.js';
import { addressArrived, replacementReady } from '../gates/replacement.js';
import { clusterSettled, drained, seenByAll, waveReady } from '../gates/replicas.js';
import { callsInEffect, safeToStop } from '../gates/safe-to-stop.js';
import { credentialsLast, guardOn, notLeader, settingsSafe, snapshotInspected } from '../gates/safety.js';
import {
  isDetachingCleanly,
  isAtReplacement,
  snapshotTaken,
  volumeAtRest,
  volumeHome,
  volumeOf,
  volumeReleased,
  volumeStillReleased,
  volumeSurvives,
} from '../gates/volume.js';
import type { Gate, NodeSite, Step } from '../site.js';

/** The gates that must all hold in a single observation before a node is taken out of the quorum. */
const beforeTakeDown: readonly Gate<NodeSite>[] = [
  quorumWithoutNode,
  othersWhole,
  notLeader,
  guardOn,
  snapshotInspected,
  volumeSurvives,
  settingsSafe,
  credentialsLast,
  (here) => seenByAll(here, { isBack: false }),
  clusterSettled,
  dataRepaired,
];

/** The gates for taking a node down in place. DeleteOnTermination is irrelevant here, because no instance is terminated. */
export const inPlaceGates: readonly Gate<NodeSite>[] = beforeTakeDown.filter(
  (gate) => gate !== volumeSurvives,
);

/** The preconditions for stopping a node, which a repair skips while the member is still down. The DeleteOnTermination check always applies. */
const unlessDown: readonly Gate<NodeSite>[] = [...beforeTakeDown, callsInEffect, safeToStop].map(
  (gate) => (here) =>
    isStillDown(here) && gate !== volumeSurvives
      ? holds('member-down', 'the member is down already')
      : gate(here),
);

/** Whether a member that was down when its repair was planned is still down. */
export function isStillDown({ move, observation, node, replacement }: NodeSite): boolean {
  return move.down === true && isDown(observation, node.name, replacement);
}

/** Strategy `swap`: stops the service and unmounts the volume. If the old instance is unreachable, the instance is stopped instead. */
export const takeDownService: Step<NodeSite> = {
  name: 'take-down',
  before: [waveReady, ...unlessDown, replacementReady],
  act: (here) => stopUnfenced(here, 'service'),
  after: [fenced, drained],
  acts: 'on-a-fresh-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Strategy `replace`: stops the old instance. */
export const takeDownInstance: Step<NodeSite> = {
  name: 'take-down',
  before: unlessDown,
  act: (here) => stopUnfenced(here, 'instance'),
  after: [fenced],
  acts: 'on-a-fresh-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Detaches the data volume. The call always names the instance, and never forces the detach. */
export const detachVolume: Step<NodeSite> = {
  name: 'detach-volume',
  before: [fenced],
  act: (here) => {
    const attachment = volumeOf(here)?.attachment;
    if (attachment?.kind !== 'attached' || attachment.instance === here.replacement) return null;
    return { kind: 'detach-volume', volume: here.node.volume, instance: attachment.instance };
  },
  after: [volumeReleased],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Reassigns the service address in a single call, which avoids "address in use" errors. */
export const moveAddress: Step<NodeSite> = {
  name: 'move-address',
  before: [fenced],
  act: ({ node, replacement }) =>
    replacement === null ? null : { kind: 'move-address', address: node.address, instance: replacement },
  after: [addressArrived],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

/** Snapshots the data volume. It is detached or cleanly unmounted, so the snapshot is consistent. */
export const snapshotVolume: Step<NodeSite> = {
  name: 'snapshot-volume',
  beginsEarly: isDetachingCleanly,
  before: [fenced, volumeAtRest],
  act: ({ plan, node }) => ({ kind: 'snapshot-volume', volume: node.volume, plan: plan.hash }),
  after: [snapshotTaken],
  acts: 'on-this-look',
  shownBy: 'its-answer',
  seen: 'once',
};

/** Attaches the volume to the replacement. After a clean unmount, the call is retried until the cloud accepts it. */
export const attachVolume: Step<NodeSite> = {
  name: 'attach-volume',
  beginsEarly: (here) =>
    isDetachingCleanly(here) && hasPassed(here.progress, here.subject, 'snapshot-volume'),
  before: [fenced, volumeStillReleased, snapshotTaken, replacementReady],
  act: (here) =>
    here.replacement === null || isAtReplacement(here)
      ? null
      : { kind: 'attach-volume', volume: here.node.volume, instance: here.replacement },
  after: [volumeHome],
  acts: 'on-this-look',
  shownBy: 'a-later-look',
  seen: 'once',
};

function stopUnfenced(here: NodeSite, how: 'service' | 'instance'): Effect | null {
  // An instance that is already stopping needs no further call.
  const loose = unfenced(here).find((one) => one.state !== 'stopping' && one.state !== 'shutting-down');
  if (loose === undefined) return null;
  const guest = byInstance(here.observation.guests).get(loose.id);
  if (how === 'instance' || guest?.answer.kind === 'silent' || loose.state !== 'running')
    return { kind: 'stop-instance', instance: loose.id };
  // If the instance was not queried (`guest` is undefined), make no call: it may be reachable, and the next observation queries it.
  const wait = here.move.wave === undefined ? {} : ({ background: true } as const);
  return guest === undefined
    ? null
    : { kind: 'stop-service', instance: loose.id, volume: here.node.volume, ...wait };
}
