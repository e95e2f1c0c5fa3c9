import type { Effect } from '../../journal/effect.js';
import { holds, notApplicable, type Verdict } from '../../journal/verdict.js';
import { type RestartOptions, stopsNode } from '../../model/in-place.js';
import type { StepName } from '../../model/step-name.js';
import { imageFitsData } from '../gates/image-fits-data.js';
import { othersWhole } from '../gates/others-whole.js';
import { quorumWithoutNode } from '../gates/quorum-without-node.js';
import { drained } from '../gates/replicas.js';
import { dataSnapshotTaken } from '../gates/root-snapshots.js';
import { sameMember } from '../gates/root.js';
import { callsInEffect, safeToStop } from '../gates/safe-to-stop.js';
import {
  findJournaled,
  hasLeftBoot,
  memberRestarted,
  noStrayServer,
  peersObserved,
  peersUntouched,
  rebooted,
  recordPeers,
  scriptFinished,
  startedSinceFix,
  staysStopped,
  unitsOf,
  unitsRun,
  unitsStopped,
} from '../gates/units.js';
import type { Gate, NodeSite, Step } from '../site.js';
import { healthGates } from './after.js';
import { handOver, saveSnapshot } from './before.js';
import { inPlaceGates, isStillDown } from './move-state.js';

const watched = { acts: 'on-this-look', shownBy: 'a-later-look', seen: 'once' } as const;

const beforeStop: readonly Gate<NodeSite>[] = [...inPlaceGates, callsInEffect, safeToStop];

/** Restarts the member's unit in one call, so that it is out no longer than by hand, and returns even if the runner is killed. */
const restartUnit: Step<NodeSite> = {
  ...watched,
  name: 'take-down',
  before: beforeStop.map(
    (gate) => (here) => (isStillDown(here) ? holds('member-down', 'the member is down already') : gate(here)),
  ),
  act: (here) => {
    const start = unitsOf(here)?.start;
    return start == null
      ? null
      : callOnce(here, 'take-down', { kind: 'restart-unit', ...locate(here), start });
  },
  after: [memberRestarted],
  acts: 'on-a-fresh-look',
};

/** Stops the member and its companions, and records the other members' processes if a script follows. */
const stopUnits: Step<NodeSite> = {
  ...watched,
  name: 'take-down',
  before: [...beforeStop, peersObserved],
  act: (here) => {
    const isRunning = (unitsOf(here)?.units ?? 'stopped') !== 'stopped';
    return isRunning ? { kind: 'stop-units', ...locate(here) } : null;
  },
  after: [unitsStopped, canSpareNode, drained, peersObserved],
  finds: recordPeers,
  acts: 'on-a-fresh-look',
};

/** Snapshots every EBS volume of the instance, because a script may change any of them. */
const snapshotInstance: Step<NodeSite> = {
  ...watched,
  name: 'snapshot-volume',
  before: [staysStopped],
  act: (here) => ({ kind: 'snapshot-instance', ...locate(here), plan: here.plan.hash }),
  after: [dataSnapshotTaken],
  shownBy: 'its-answer',
};

/** Starts the script. Once that call may have been made, the script itself may have started the member. */
function runScript(digest: string): Step<NodeSite> {
  const untilIntended =
    (gate: Gate<NodeSite>): Gate<NodeSite> =>
    (here) =>
      findJournaled(here, 'run-script') === null ? gate(here) : notApplicable('script-finished');
  return {
    ...watched,
    name: 'run-script',
    before: [staysStopped, dataSnapshotTaken].map(untilIntended),
    act: (here) => ({ kind: 'run-script', ...locate(here), digest, version: here.plan.serviceVersion }),
    after: [scriptFinished, noStrayServer],
  };
}

/** Reboots the instance. An enabled unit starts the member at boot, without a further call. */
const reboot: Step<NodeSite> = {
  ...watched,
  name: 'reboot',
  before: [mayReboot],
  act: (here) => {
    const boot = unitsOf(here)?.boot;
    return boot === undefined ? null : callOnce(here, 'reboot', { kind: 'reboot', ...locate(here), boot });
  },
  after: [rebooted],
};

const startUnits: Step<NodeSite> = {
  ...watched,
  name: 'start-service',
  before: [],
  act: (here) => (unitsOf(here) === null ? null : { kind: 'start-units', ...locate(here) }),
  after: [unitsRun],
};

const prove: Step<NodeSite> = {
  ...watched,
  name: 'prove',
  before: [],
  act: () => null,
  after: [
    startedSinceFix,
    ...healthGates,
    (here) => (here.move.was?.member === undefined ? notApplicable('same-member') : sameMember(here)),
    (here) => imageFitsData(here, 'prove'),
    peersObserved,
  ],
  finds: recordPeers,
  seen: 'steadily',
};

/** Comes after the health gates, so that a script that has restarted a peer does not keep its own node down too. */
const finishRestart: Step<NodeSite> = {
  ...watched,
  name: 'finish-restart',
  before: [],
  act: () => null,
  after: [peersUntouched],
};

/** The steps that restart one node. */
export function listRestartSteps(options: RestartOptions = {}): readonly Step<NodeSite>[] {
  return [
    saveSnapshot,
    handOver,
    stopsNode(options) ? stopUnits : restartUnit,
    ...(options.script === undefined ? [] : [snapshotInstance, runScript(options.script)]),
    ...(options.reboot === true ? [reboot] : []),
    startUnits,
    prove,
    finishRestart,
  ];
}

/** The planner refuses a node without an instance. */
function locate({ move }: NodeSite): { readonly instance: string } {
  return { instance: move.from ?? '' };
}

/** Safety rule: a repeated call names the start or the boot of the first one, so that it has no effect once that is over. */
function callOnce(here: NodeSite, step: StepName, first: Effect): Effect {
  return findJournaled(here, step) ?? first;
}

/** Gate: a node whose member was stopped already is rebooted only if the cluster can spare it, because it may run a voter of its companion service. */
function canSpareNode(here: NodeSite): Verdict {
  return findJournaled(here, 'take-down') === null
    ? quorumWithoutNode(here)
    : notApplicable('quorum-without-node');
}

/** Gate: a reboot stops no running member unchecked. A package that a script installs may have started it. */
function mayReboot(here: NodeSite): Verdict {
  // Units that start during the new boot are no reason to stop the node again.
  if (hasLeftBoot(here)) return notApplicable('service-stopped');
  const stopped = staysStopped(here);
  if (stopped.kind !== 'reopen' || here.plan.inPlace?.script === undefined) return stopped;
  const whole = othersWhole(here);
  return whole.kind === 'holds' ? quorumWithoutNode(here) : whole;
}
