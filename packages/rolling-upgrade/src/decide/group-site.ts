import { hasPassed, isFinished, subjectOf } from '../journal/progress.js';
import { findSuccessor, nameLatestMember } from '../journal/successors.js';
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

/** The instances that belong to the cluster now, apart from the current node's successor. */
function listKnownInstances({ plan, progress }: Run): ReadonlySet<string> {
  const known = new Set(plan.scalingGroup?.instances);
  for (const { node, from } of plan.moves) {
    if (!isFinished(subjectOf(progress, node))) continue;
    known.delete(from ?? '');
    known.add(findSuccessor(progress, node)?.instance ?? '');
  }
  return known;
}

/** The group's instances that are neither in the plan, nor the successor of a finished node, nor leaving. */
export function listNewInstances(run: Run): readonly GroupInstance[] {
  const known = listKnownInstances(run).union(new Set(run.plan.scalingGroup?.instances));
  return readGroup(run).instances.filter((one) => !known.has(one.id) && !isLeaving(one));
}

/** How many instances of other nodes have left the group. It launches as many new ones in their place, which are no successors. */
export function countDeparted(here: NodeSite): number {
  return [...listKnownInstances(here)].filter((id) => id !== here.move.from && hasLeft(here, id)).length;
}

/** Whether an instance is leaving its group, or is no longer listed. */
export function hasLeft(run: Pick<Run, 'observation'>, id: string | null): boolean {
  const instance = findInstance(run, id);
  return instance === undefined || isLeaving(instance);
}

/** How long a member gets to leave the cluster (ms). The peer of one that hangs is then removed without it. */
const leavingMs = 60_000;

/** Whether this runner has tried a step's removal of a member for longer than a working one needs. */
export function hasTriedLong({ progress, subject, observation }: NodeSite, step: StepName): boolean {
  const startedAt = subjectOf(progress, subject).steps[step]?.at ?? observation.at;
  return observation.at - Math.max(startedAt, progress.attachedAt) > leavingMs;
}

/** The context in which the gates that judge a node's member judge its successor instead. */
export function toSuccessorSite(here: NodeSite): NodeSite {
  const successor = findSuccessor(here.progress, here.subject);
  return successor === null ? here : { ...here, node: { ...here.node, name: successor.name } };
}

/** Whether the removal of a node's old member may have been requested. */
export function hasBegunRemoval(run: Pick<Run, 'progress'>, node: string): boolean {
  return hasBegun(run, node, 'remove-member');
}

/**
 * Whether a node keeps its old member, and loses its successor. Safety rule: a successor that votes is not given up for an old member that
 * has failed. Once the old member's removal may have been requested, keeping it takes a halt, after which it is still a healthy voter.
 */
export function keepsOldMember(run: Run, node: string): boolean {
  const { plan, progress, observation } = run;
  if (hasBegun(run, node, 'withdraw-member')) return true;
  if (progress.phase.kind !== 'aborting') return false;
  const isVoter = (name: string): boolean => isHealthyVoter(observation, name, plan.settings.freshMs);
  if (!hasBegunRemoval(run, node)) return isVoter(node) || !isVoter(nameLatestMember(progress, node));
  return progress.phase.after !== null && !hasPassed(progress, node, 'remove-member') && isVoter(node);
}

/** Whether a step may have made its call, or has passed. A step that is repeated has no state, but its number of attempts. */
function hasBegun({ progress }: Pick<Run, 'progress'>, node: string, step: StepName): boolean {
  const { steps, attempts } = subjectOf(progress, node);
  return (steps[step]?.kind ?? 'started') !== 'started' || step in attempts;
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
