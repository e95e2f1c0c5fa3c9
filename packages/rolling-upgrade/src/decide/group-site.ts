import { hasPassed, isFinished, subjectOf } from '../journal/progress.js';
import { findSuccessor } from '../journal/successors.js';
import { isHealthyVoter } from '../model/health.js';
import { byId } from '../model/index-of.js';
import {
  countSurplus,
  type GroupInstance,
  groupProcesses,
  isLeaving,
  type ObservedScalingGroup,
} from '../model/scaling-group.js';
import type { StepName } from '../model/step-name.js';
import type { NodeSite, Situation } from './site.js';

type Run = Pick<Situation, 'observation' | 'plan' | 'progress'>;

/** A group without instances, for a runner that cannot observe one. No gate that precedes a change holds for it. */
const unobserved: ObservedScalingGroup = {
  name: '',
  min: 0,
  desired: 0,
  zones: [],
  source: '',
  image: '',
  suspended: groupProcesses,
  instances: [],
  blockers: ['this program cannot observe an Auto Scaling group'],
};

/** The observed Auto Scaling group. */
export function readGroup({ observation }: Pick<Run, 'observation'>): ObservedScalingGroup {
  return observation.scalingGroup ?? unobserved;
}

/** An instance as its group lists it. */
export function findInstance(run: Pick<Run, 'observation'>, id: string | null): GroupInstance | undefined {
  return byId(readGroup(run).instances).get(id ?? '');
}

/** The group's instances that are neither in the plan, nor the successor of a finished node, nor leaving. */
export function listNewInstances(run: Run): readonly GroupInstance[] {
  const { plan, progress } = run;
  const known = new Set(plan.scalingGroup?.instances);
  for (const { node } of plan.moves)
    if (isFinished(subjectOf(progress, node))) known.add(findSuccessor(progress, node)?.instance ?? '');
  return readGroup(run).instances.filter((one) => !known.has(one.id) && !isLeaving(one));
}

/** The context in which the gates that judge a node's member judge its successor instead. */
export function toSuccessorSite(here: NodeSite): NodeSite {
  const successor = findSuccessor(here.progress, here.subject);
  return successor === null ? here : { ...here, node: { ...here.node, name: successor.name } };
}

/** Whether the removal of a node's old member may have been requested. */
export function hasBegunRemoval({ progress }: Pick<Run, 'progress'>, node: string): boolean {
  const { steps, attempts } = subjectOf(progress, node);
  return (steps['remove-member']?.kind ?? 'started') !== 'started' || 'remove-member' in attempts;
}

/**
 * Whether a node keeps its old member, and loses its successor. Safety rule: once the old member's removal may have been requested, that
 * takes a halt, after which the member is still a healthy voter.
 */
export function keepsOldMember(run: Run, node: string): boolean {
  const { plan, progress, observation } = run;
  const { steps, attempts } = subjectOf(progress, node);
  // A withdrawal that is repeated has reset its steps.
  if ('withdraw-member' in steps || 'withdraw-member' in attempts) return true;
  if (progress.phase.kind !== 'aborting') return false;
  if (!hasBegunRemoval(run, node)) return true;
  return (
    progress.phase.after !== null &&
    !hasPassed(progress, node, 'remove-member') &&
    isHealthyVoter(observation, node, plan.settings.freshMs)
  );
}

/** The processes that run although no step needs them now. Empty for any other strategy. */
export function listProcessesToSuspend(run: Run): readonly string[] {
  const needed = findNeededProcess(run);
  return groupProcesses.filter((one) => one !== needed && !readGroup(run).suspended.includes(one));
}

/**
 * Safety rule: a process runs only for the step that has resumed it, and only while the group would do nothing else with it. So `Launch`
 * and `Terminate` never run together, and the group never chooses an instance to terminate.
 */
function findNeededProcess(run: Run): 'Launch' | 'Terminate' | null {
  const { plan, progress } = run;
  const node = plan.moves.find((move) => subjectOf(progress, move.node).stage === 'out')?.node;
  if (node === undefined) return null;
  const hasCalled = (step: StepName): boolean =>
    ['intended', 'acted'].includes(subjectOf(progress, node).steps[step]?.kind ?? '');
  const surplus = countSurplus(readGroup(run));
  if (hasCalled('retire-old') || hasCalled('terminate-successor')) return surplus <= 0 ? 'Terminate' : null;
  if (hasCalled('exit-standby')) return surplus >= 0 ? 'Launch' : null;
  const isLaunching = hasCalled('launch') && !keepsOldMember(run, node);
  return isLaunching && listNewInstances(run).length === 0 ? 'Launch' : null;
}
