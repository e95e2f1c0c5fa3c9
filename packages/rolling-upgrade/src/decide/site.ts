import type { MemberFailure } from '../model/failures.js';
import type { ImageChecks } from '../model/image-check.js';
import { byInstance, groupByNode } from '../model/index-of.js';
import { narrowToNode } from '../model/node-targets.js';
import type { ObservedGuest, ObservedInstance, Observation } from '../model/observation.js';
import type { NodeSpec } from '../model/release.js';
import type { ObservationFocus } from '../model/service-call.js';
import { defaultSettings } from '../model/settings.js';
import { opening, type StepName, type Subject } from '../model/step-name.js';
import { hasPassed, isFinished, type Progress, subjectOf } from '../journal/progress.js';
import type { Effect, Result } from '../journal/effect.js';
import { findSuccessor } from '../journal/successors.js';
import type { Verdict } from '../journal/verdict.js';
import type { Move, Plan } from '../plan/plan.js';
import type { ServiceRules } from '../plan/service-rules.js';
import { isWithdrawn } from './membership.js';

/** All the state that a decision may depend on. */
export interface Situation {
  readonly plan: Plan;
  readonly progress: Progress;
  readonly observation: Observation;
  /** The steps (as `keyOf` keys) whose call was made after `observation` was taken, so that it cannot show their results yet. */
  readonly called?: ReadonlySet<string> | undefined;
  /**
   * The service's downgrade rules. If omitted, a node is never rolled back to its old root volume after another version has written to its
   * data.
   */
  readonly rules?: Pick<ServiceRules, 'sources' | 'wayBack'> | undefined;
  /** When the download of the service's snapshot last made progress. */
  readonly downloadedAt?: number | undefined;
  /** When the members' work last advanced, and its progress for the operator. */
  readonly work?: { readonly advancedAt: number; readonly says: readonly string[] } | undefined;
  /** The members whose failure is confirmed. */
  readonly failures?: readonly MemberFailure[] | undefined;
  /** The finished image checks of the open steps, by `keyOf`. Omitted if the driver has none. */
  readonly imageChecks?: ReadonlyMap<string, ImageChecks> | undefined;
}

/** A unique key for one step of one node, or of the cluster. */
export function keyOf(subject: Subject, step: StepName): string {
  return `${subject} ${step}`;
}

/** The context of a decision: the run's state, and the node or cluster phase that the decision concerns. */
export interface Site extends Situation {
  readonly subject: Subject;
}

/** The context of a decision about one node: the run's state, the node, and its planned replacement. */
export interface NodeSite extends Site {
  readonly move: Move;
  readonly node: NodeSpec;
  /** The instance launched in the current attempt; null until the launch is confirmed. */
  readonly replacement: string | null;
}

/** A condition on the observed state. It has no side effects. */
export type Gate<Here> = (here: Here) => Verdict;

/**
 * The definition of a step: preconditions (`before`), an action, and postconditions (`after`). The action is skipped if the postconditions
 * already hold, which lets a run reuse the work of an earlier one.
 */
export interface Step<Here> {
  readonly name: StepName;
  readonly before: readonly Gate<Here>[];
  /** The change still to be made, or null when there is none. */
  readonly act: (here: Here) => Effect | null;
  readonly after: readonly Gate<Here>[];
  /**
   * `on-this-look`: the call is journaled as intended, and then made. `on-a-fresh-look`: the cluster is observed again in between, so that
   * only the lease check separates the last observation from the call. Used for calls that stop a voter or cannot be undone.
   */
  readonly acts: 'on-this-look' | 'on-a-fresh-look';
  /** How success is confirmed: normally by an observation that began after the call, otherwise by the call's own response. */
  readonly shownBy: 'a-later-look' | 'its-answer';
  /** The step after which this one may begin, in parallel with those in between. By default a step waits for all earlier steps. */
  readonly begins?: StepName;
  /** Whether the step may run now although earlier steps have not passed. Its `before` gates still apply. */
  readonly beginsEarly?: (here: Here) => boolean;
  /** Data to record in the journal when the step passes, in addition to its message. */
  readonly finds?: (here: Here) => Result;
  /** Called when the deadline expires. A `reopen` verdict repeats an earlier step; otherwise the run halts. */
  readonly late?: Gate<Here>;
  /**
   * Set if the same call is made again for as long as observations show that it is needed, because another program may undo it. The
   * deadline then runs from the step's start.
   */
  readonly repeats?: true;
  /** `once`: one successful observation is enough. `steadily`: consecutive successes are required throughout the bake time. */
  readonly seen: 'once' | 'steadily';
}

/** Builds the context in which a node's gates and steps are evaluated. */
export function nodeSite(situation: Situation, move: Move): NodeSite {
  const node = situation.plan.nodes.find((one) => one.name === move.node);
  if (node === undefined)
    throw new Error(`The plan replaces ${move.node}, which is not in its list of nodes.`);
  // Every decision builds several sites, and V8 is slow to add properties after a spread. `Required` ensures that none is forgotten.
  const { progress, observation, called, rules, downloadedAt, work, failures, imageChecks } = situation;
  return {
    progress,
    observation,
    called,
    rules,
    downloadedAt,
    work,
    failures,
    imageChecks,
    plan: narrowToNode(situation.plan, situation.plan.nodeTargets, move.node),
    subject: move.node,
    move,
    node,
    replacement: isWithdrawn(situation, move) ? null : replacementOf(progress, move.node),
  } satisfies Required<NodeSite>;
}

/** The plan's node replacements, plus an unplanned one for each node that lost its instance during the data conversion. */
export function movesOf({ plan, progress }: Pick<Situation, 'plan' | 'progress'>): readonly Move[] {
  const planned = new Set(plan.moves.map(({ node }) => node));
  const lost = plan.nodes.filter(
    ({ name }) => !planned.has(name) && Object.keys(subjectOf(progress, name).steps).length > 0,
  );
  return [...plan.moves, ...lost.map(({ name }) => moveOf(plan, name))];
}

/** A node's planned replacement. For a node outside the plan, a default entry that restores the node unchanged. */
export function moveOf(plan: Plan, node: string): Move {
  const back: Move = { node, place: 'follower', because: '', from: null, change: 'return', canary: false };
  return plan.moves.find((move) => move.node === node) ?? back;
}

/** The node replacements in `moves` that belong to the same wave as `move`, including `move` itself. */
export function waveOf(moves: readonly Move[], move: Move): readonly Move[] {
  return move.wave === undefined ? [move] : moves.filter(({ wave }) => wave === move.wave);
}

/** The nodes that the run has taken out of the quorum and not brought back. */
export function nodesOut(situation: Pick<Situation, 'plan' | 'progress'>): readonly string[] {
  const isRemoved = (node: string): boolean =>
    hasPassed(situation.progress, node, 'remove-member') && hasPassed(situation.progress, node, 'retire-old');
  return movesOf(situation)
    .map(({ node }) => node)
    .filter((node) => subjectOf(situation.progress, node).stage === 'out' && !isRemoved(node));
}

/** The nodes whose replacement is in progress. Only their instances are queried. */
export function nodesInHand({ subjects }: Progress): ReadonlySet<string> {
  const begun = Object.entries(subjects).filter(([, subject]) => !isFinished(subject));
  return new Set(begun.map(([subject]) => subject));
}

/** How many upcoming nodes each observation also covers: the next one, and the one after it in case the next is the leader and is postponed. */
const shownAhead = 2;

/**
 * The nodes whose instances and volumes an observation must cover: those in progress and those that may start next. This keeps the cost of
 * an observation independent of the cluster size. Undefined means all nodes: either a step may concern any of them, or none is left (an
 * observer may treat an empty list as no filter). Members that did not answer in `last` are covered too, to notice a terminated instance.
 */
function nodesToShow(progress: Progress, last?: Observation): readonly string[] | undefined {
  const { plan, subjects } = progress;
  if (plan === null || plan.forms === 'yes' || plan.conversion !== undefined) return undefined;
  if (plan.inPlace?.script !== undefined || plan.strategy === 'group') return undefined;
  if (plan.spares !== undefined && !hasPassed(progress, opening, 'remove-unused')) return undefined;
  const nodes = plan.moves.map(({ node }) => node);
  const inHand = nodesInHand(progress);
  const waiting = nodes.filter((node) => subjects[node] === undefined);
  const shown = [...nodes.filter((node) => inHand.has(node)), ...waiting.slice(0, shownAhead)];
  const silent = last?.service.members.filter(({ answer }) => answer.kind === 'silent') ?? [];
  return shown.length === 0 ? undefined : [...new Set([...shown, ...silent.map(({ node }) => node)])];
}

/** The nodes that an observation covers. A run that changes the members queries only the current ones, because a driver may count the others as failed. */
export function chooseScope(
  progress: Progress,
  last?: Observation,
): Readonly<Record<'members' | 'nodes', readonly string[] | undefined>> & {
  readonly focus: ObservationFocus;
} {
  const { plan } = progress;
  const { maxLag } = plan?.settings ?? defaultSettings;
  const begun = [...nodesInHand(progress)].filter(
    (node) => 'save-snapshot' in subjectOf(progress, node).steps,
  );
  const isGroup = plan?.strategy === 'group';
  const focus = {
    stopping: begun.filter((node) => !hasPassed(progress, node, isGroup ? 'save-snapshot' : 'take-down')),
    returning: isGroup
      ? begun.flatMap((node) => findSuccessor(progress, node)?.name ?? [])
      : begun.filter((node) => 'start-service' in subjectOf(progress, node).steps),
    ...(maxLag !== defaultSettings.maxLag && { maxLag }),
  };
  return {
    nodes: nodesToShow(progress, last),
    members: isGroup || plan?.resize !== undefined ? expectedMembers({ plan, progress }) : undefined,
    focus,
  };
}

/** The id of the instance that was launched for a node, or null. */
export function replacementOf(progress: Progress, node: string): string | null {
  const launch = subjectOf(progress, node).steps.launch;
  if (launch === undefined || launch.kind === 'started') return null;
  const { instance } = launch.result;
  return typeof instance === 'string' ? instance : null;
}

/** The node's instances that are not terminated, except its replacement. One that is shutting down may still be running. */
export function oldInstances({ observation, node, replacement }: NodeSite): readonly ObservedInstance[] {
  const all = groupByNode(observation.cloud.instances).get(node.name) ?? [];
  return all.filter((one) => one.id !== replacement && one.state !== 'terminated');
}

/** The node's old instances that still have to be terminated. */
export function othersOf(here: NodeSite): readonly ObservedInstance[] {
  return oldInstances(here).filter((one) => one.state !== 'shutting-down');
}

/** The node replacements that are not finished, in the plan's order. */
export function unfinished(situation: Pick<Situation, 'plan' | 'progress'>): readonly Move[] {
  return movesOf(situation).filter((move) => !isFinished(subjectOf(situation.progress, move.node)));
}

/** The members that the cluster should have now. A joining node counts once its service is being started, and a successor once it is identified. */
export function expectedMembers({ plan, progress }: Pick<Situation, 'plan' | 'progress'>): readonly string[] {
  if (plan.forms === 'yes') return plan.nodes.map((node) => node.name);
  const pending = new Set(
    plan.moves
      .filter((move) => move.change === 'join' && subjectOf(progress, move.node).stage === 'before')
      .map((move) => move.node),
  );
  const own = plan.nodes
    .map((node) => node.name)
    .filter((name) => !pending.has(name) && !hasPassed(progress, name, 'remove-member'));
  if (plan.strategy !== 'group') return own;
  return [...own, ...plan.moves.flatMap(({ node }) => findSuccessor(progress, node)?.name ?? [])];
}

/**
 * The members that are exempt from health gates: those that were unhealthy at planning time, until they are replaced, those that the
 * current wave has taken down, and one that has a successor, because its failure is cured by its removal.
 */
export function excused({ plan, progress }: Situation): ReadonlySet<string> {
  const waiting = plan.moves.filter(
    (move) => move.place === 'unhealthy' && subjectOf(progress, move.node).stage !== 'proven',
  );
  const inWave = plan.moves.filter(
    (move) => move.wave !== undefined && subjectOf(progress, move.node).stage === 'out',
  );
  const succeeded = plan.moves.filter(
    ({ node }) => findSuccessor(progress, node) !== null && !hasPassed(progress, node, 'remove-member'),
  );
  return new Set([
    ...[...waiting, ...inWave, ...succeeded].map((move) => move.node),
    ...(plan.excused ?? []),
  ]);
}

/**
 * The node or run phase under which the journal records a repeated step. `set-guard` applies to the whole cluster, so it always belongs to
 * the opening phase.
 */
export function ownerOf(step: StepName, here: Subject): Subject {
  return step === 'set-guard' ? opening : here;
}

/** The status that an instance (by default the replacement) recently reported; null if it is unreachable. */
export function guestOf(
  { observation, plan, replacement }: NodeSite,
  instance: string | null = replacement,
): Extract<ObservedGuest['answer'], { kind: 'answered' }> | null {
  const guest = instance === null ? undefined : byInstance(observation.guests).get(instance);
  if (guest === undefined || guest.answer.kind === 'silent') return null;
  return observation.at - guest.at > plan.settings.freshMs ? null : guest.answer;
}
