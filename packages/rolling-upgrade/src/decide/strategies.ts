import type { StrategyName } from '../model/release.js';
import type { StepName } from '../model/step-name.js';
import type { Plan } from '../plan/plan.js';
import { reopen } from '../journal/verdict.js';
import type { Gate, NodeSite, Site, Step } from './site.js';
import { mountVolume, prove, retireOld, startService } from './steps/after.js';
import { handOver, launch, saveSnapshot, testReplacement } from './steps/before.js';
import { runCallSteps } from './steps/calls.js';
import { removeSpares, removeUnused, restoreGuard, setGuard } from './steps/cluster.js';
import { checkData, convertData, copyData, restoreData, snapshotLeft } from './steps/data.js';
import {
  attachVolume,
  detachVolume,
  moveAddress,
  snapshotVolume,
  takeDownInstance,
  takeDownService,
} from './steps/move-state.js';
import { finishResize } from './steps/resize.js';
import { listRestartSteps } from './steps/restart.js';
import {
  completeSnapshot,
  mountInPlace,
  proveSame,
  replaceRoot,
  retireOldRoot,
  snapshotData,
  snapshotRoot,
  startInPlace,
  takeDownInPlace,
  testRoot,
} from './steps/root.js';
import { groupSteps } from './steps/scaling-group.js';

/**
 * The steps that replace one node, by strategy. A new node takes the same steps; those with nothing to stop, detach or terminate pass
 * immediately.
 */
const strategies: Readonly<Record<Exclude<StrategyName, 'restart'>, readonly Step<NodeSite>[]>> = {
  swap: [
    launch,
    testReplacement,
    saveSnapshot,
    handOver,
    takeDownService,
    detachVolume,
    snapshotVolume,
    attachVolume,
    mountVolume,
    beginning('take-down', moveAddress),
    startService,
    prove,
    retireOld,
  ],
  replace: [
    saveSnapshot,
    handOver,
    takeDownInstance,
    detachVolume,
    snapshotVolume,
    launch,
    testReplacement,
    attachVolume,
    mountVolume,
    beginning('test-replacement', moveAddress),
    startService,
    prove,
    retireOld,
  ],
  'replace-root-volume': [
    saveSnapshot,
    handOver,
    takeDownInPlace,
    snapshotData,
    snapshotRoot,
    replaceRoot,
    testRoot,
    mountInPlace,
    startInPlace,
    proveSame,
    completeSnapshot,
    retireOldRoot,
  ],
  group: groupSteps,
};

/** The steps of one node under a strategy. */
export function listNodeSteps({
  strategy,
  inPlace,
}: Pick<Plan, 'inPlace' | 'strategy'>): readonly Step<NodeSite>[] {
  return strategy === 'restart' ? listRestartSteps(inPlace) : strategies[strategy];
}

/**
 * Lets `step` start as soon as the step `after` has passed, in parallel with those in between. This saves seconds, because the address and
 * the volume can move independently.
 */
function beginning(after: StepName, step: Step<NodeSite>): Step<NodeSite> {
  return { ...step, begins: after };
}

/** The steps that give a node a new instance after it lost its own. The node is already down, so there is nothing to stop, save or transfer. */
export const returningSteps: readonly Step<NodeSite>[] = [
  { ...takeDownService, before: [], act: () => null },
  launch,
  testReplacement,
  saveSnapshot,
  handOver,
  detachVolume,
  snapshotVolume,
  attachVolume,
  mountVolume,
  beginning('take-down', moveAddress),
  startService,
];

/** A step that restarts the recovery of a node from `step`, because the node has lost its instance. */
export function backTo(step: StepName): Step<NodeSite> {
  const gone: Gate<NodeSite> = ({ node }) =>
    reopen('machine-lives', step, `the machine of ${node.name} is gone`);
  return { ...startService, before: [], act: () => null, after: [gone] };
}

/** Under `swap`, the next node's steps before this one (launch and self-test) may run while the current node is still being replaced. */
export const aheadUntil = 'save-snapshot';

/** The cluster-wide steps before the first node. */
export function openingSteps(plan: Plan): readonly Step<Site>[] {
  // `set-guard` comes last, because repeating a step also repeats all steps recorded after it.
  const steps = plan.conversion?.way === 'back' ? [restoreData, snapshotLeft] : runCallSteps(plan, 'opening');
  return [...(plan.spares === undefined ? [] : [removeSpares]), ...steps, setGuard];
}

/** The cluster-wide steps after the last node. */
export function closingSteps(plan: Plan): readonly Step<Site>[] {
  const { conversion, resize } = plan;
  if (resize !== undefined) return [finishResize, restoreGuard];
  return conversion?.way === 'forth'
    ? [checkData, convertData, copyData, snapshotLeft, restoreGuard]
    : [...runCallSteps(plan, 'closing'), restoreGuard];
}

/** The cluster-wide steps that end an aborted run. */
export function abortingSteps(plan: Plan): readonly Step<Site>[] {
  // A group's successors are withdrawn by steps of their own.
  return [
    ...(plan.strategy === 'group' ? [] : [removeUnused]),
    ...runCallSteps(plan, 'aborting'),
    restoreGuard,
  ];
}
