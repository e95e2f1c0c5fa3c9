import type { PlannedCheck } from '../model/check.js';
import { answerOf } from '../model/health.js';
import { narrowToNode, type NodeTarget } from '../model/node-targets.js';
import type { Observation } from '../model/observation.js';
import type { Release } from '../model/release.js';
import type { KnownRoot } from '../model/roots.js';
import { cautionsOf } from './cautions.js';
import { checks } from './checks.js';
import { conversionOf } from './conversion.js';
import { seal } from './hash.js';
import { chooseIntent, recordMember } from './in-place.js';
import { type Fate, planNode, inOrder, planReturn, replacesOnlyFailed } from './order.js';
import type { Conversion, Intent, Move, Plan, PlanContent } from './plan.js';
import { describeRefusal, type Refusal } from './refusal.js';
import { despiteRestart, isSelected, restartOf, planSelectedNode, type Selection } from './repair.js';
import { checkResize, planResize } from './resize.js';
import { nodeBefore } from './root-volumes.js';
import { recordGroup } from './scaling-group.js';
import type { ServiceRules } from './service-rules.js';
import { isRecreation, listSpares, type NodeState, nodeStates } from './situation.js';
import { hasLeader, isDescribed } from './traits.js';
import { warnOfUnproved } from './unproved.js';
import { inWaves } from './waves.js';

/** The input of {@link planUpgrade}. */
export interface PlanRequest {
  readonly intent: Intent;
  readonly release: Release;
  readonly observation: Observation;
  readonly rules: ServiceRules;
  /** The service's original settings, if an aborted run left automatic member removal disabled (`guardLeft` of its progress). */
  readonly guardLeft?: Plan['guardLeft'] | null;
  /** The calls that the previous run has not undone (`undos` of its progress). */
  readonly undosLeft?: Plan['undosLeft'];
  /** The names of the data that may be unavailable while a member is stopped. The run waits at any other. */
  readonly acceptedDowntime?: readonly string[];
  /** The names of the data whose deleted records may return when a member starts. */
  readonly acceptedRevivals?: readonly string[];
  /** The root volumes that the previous run recorded (`knownRoots` of its progress), if any. */
  readonly roots?: readonly KnownRoot[];
  /** In a rollback of root volumes: the nodes with a target of their own. */
  readonly nodeTargets?: readonly NodeTarget[];
  /** With the intent `heal`: the only nodes to replace, by default every unhealthy or outdated one. With `restart`: the nodes to restart. */
  readonly only?: Selection;
  /** With the intent `scale`: adds or removes the last nodes of the release. The observation covers the current members. */
  readonly resize?: Plan['resize'];
  /** The checks between nodes. Ignored unless the plan is an upgrade, a resize or a restart. */
  readonly checks?: readonly PlannedCheck[];
}

/** The planner's result: a plan to approve, nothing to do (with the reason for each node), or all reasons for a refusal. */
export type Planned =
  | { readonly kind: 'planned'; readonly plan: Plan }
  | {
      readonly kind: 'nothing-to-do';
      readonly skipped: Plan['skipped'];
      /** Warnings about problems that would affect the next upgrade. */
      readonly cautions?: readonly string[];
      /** The unsafe settings that would block the plan if any node had to be replaced. They are also listed in `cautions`. */
      readonly refusals?: readonly Refusal[];
    }
  | { readonly kind: 'refused'; readonly refusals: readonly Refusal[] };

/**
 * Compares the desired state with an observation, and returns the ordered moves with their reasons. Creation, upgrade, repair, scaling and
 * rollback all use this one comparison.
 */
export function planUpgrade(given: PlanRequest): Planned {
  const { release, observation, rules, roots = [] } = given;
  const states = nodeStates(release, observation, roots);
  const intent = chooseIntent({ ...given, states });
  const request = { ...given, intent };
  const { refusals, fates, shape } = courseOf({ ...request, states });
  const skipped = fates.flatMap((fate) =>
    fate.kind === 'skip' ? [{ node: fate.node, because: fate.because }] : [],
  );
  const moves = movesOf(request, { fates, shape }).map((move) => withPreviousState(move, request, states));
  const cautions = cautionsOf(request, states.slice(0, request.resize?.to));
  const isWhole = [request.only, shape.restart, shape.resize].every((one) => one === undefined);
  const conversion = isWhole ? conversionOf(request, states) : null;
  const spares = isWhole ? listSpares(states, skipped, release) : [];
  const isIdle = moves.length + spares.length === 0 && conversion === null && !hasLeftovers(request);
  // Unsafe settings block only a plan that changes something. An up-to-date cluster may have one, such as an archive that still needs
  // reconfiguring after a conversion.
  if (refusals.some(({ kind }) => !isIdle || kind !== 'unsafe-setting')) return { kind: 'refused', refusals };
  if (isIdle) return idle(skipped, refusals, cautions);
  const { cluster, image, template, serviceVersion, strategy, nodes, settings } = release;
  const plan = seal({
    cluster,
    release: release.release,
    intent,
    strategy,
    image,
    template,
    serviceVersion,
    service: rules.traits,
    settings,
    nodes,
    moves,
    skipped,
    ...shape,
    cautions: [conversion?.says ?? [], cautions, warnOfUnproved(rules.traits, intent, strategy)].flat(),
    ...optionalFields(request, conversion),
    ...(spares.length > 0 && { spares }),
    ...acceptanceOf(request),
    ...recordGroup(request),
    ...checksOf(request, { moves, skipped, ...shape }, conversion !== null),
  });
  return { kind: 'planned', plan };
}

/** If an abort has left a setting changed, a plan is needed to restore it, even if every node is up to date. */
function hasLeftovers({ guardLeft, undosLeft = [] }: PlanRequest): boolean {
  return guardLeft != null || undosLeft.length > 0;
}

/** The planner's intermediate result: the refusals, each node's move, and the kind of plan. */
interface Course {
  readonly refusals: readonly Refusal[];
  readonly fates: readonly Fate[];
  readonly shape: Pick<Plan, 'excused' | 'forms' | 'resize' | 'restart'>;
}

function courseOf(request: PlanRequest & { readonly states: readonly NodeState[] }): Course {
  const { release, rules, states, only, resize } = request;
  if (resize !== undefined)
    return {
      refusals: checkResize(request, resize),
      fates: planResize(states, resize),
      shape: { forms: 'no', resize },
    };
  const refusals = checks.flatMap((check) => check(request));
  const restart = restartOf(request, refusals);
  if (restart !== null) {
    const shape = { forms: 'yes', restart: restart.kind, ...excusing(restart.excused) } as const;
    return { refusals: despiteRestart(refusals), fates: restart.fates, shape };
  }
  if (only !== undefined) {
    const out = states.filter((state) => !isSelected(request, state) && state.health !== 'healthy');
    const shape = { forms: 'no', ...excusing(out.map(({ spec }) => spec.name)) } as const;
    return { refusals, fates: states.map((state) => planSelectedNode(request, state, rules.traits)), shape };
  }
  const back = isRecreation(states);
  const forms = back || states.every((state) => state.health === 'absent') ? 'yes' : 'no';
  const fates = states.map((state) =>
    back
      ? planReturn(state)
      : planNode(state, narrowToNode(release, request.nodeTargets, state.spec.name), rules.traits),
  );
  return { refusals, fates, shape: { forms } };
}

function movesOf(
  { release, observation, intent }: PlanRequest,
  { fates, shape }: Omit<Course, 'refusals'>,
): readonly Move[] {
  const planned = fates.flatMap((fate) => (fate.kind === 'move' ? [fate.move] : []));
  if (shape.resize !== undefined) return planned.map((move) => ({ ...move, canary: false }));
  const moves = inOrder(
    planned,
    (node) => answerOf(observation, node, release.settings.freshMs)?.role,
    intent,
  );
  const { groups } = observation.service;
  // A script runs on one node at a time, so that the restart of any other member shows.
  const isSerial = release.settings.maxUnavailable === 1 || release.inPlace?.script !== undefined;
  return isSerial || shape.forms === 'yes' || groups === undefined ? moves : inWaves(moves, release, groups);
}

function excusing(excused: readonly string[]): Pick<Plan, 'excused'> {
  return excused.length === 0 ? {} : { excused };
}

function idle(skipped: Plan['skipped'], refusals: readonly Refusal[], cautions: readonly string[]): Planned {
  return {
    kind: 'nothing-to-do',
    skipped,
    cautions: [...refusals.map(describeRefusal), ...cautions],
    ...(refusals.length === 0 ? {} : { refusals }),
  };
}

/** The plan's optional fields. They are omitted when unused, because a field added to every plan would change the hash of stored ones. */
function optionalFields(
  {
    release: { convertsFrom, instanceType, inPlace },
    guardLeft,
    undosLeft = [],
    roots = [],
    nodeTargets = [],
  }: PlanRequest,
  conversion: Conversion | null,
): Partial<PlanContent> {
  return {
    ...(convertsFrom === undefined ? {} : { convertsFrom }),
    ...(conversion === null ? {} : { conversion: { way: conversion.way, from: conversion.from } }),
    ...(instanceType === undefined ? {} : { instanceType }),
    ...(inPlace === undefined ? {} : { inPlace }),
    ...(guardLeft == null ? {} : { guardLeft }),
    ...(undosLeft.length === 0 ? {} : { undosLeft }),
    ...(roots.length === 0 ? {} : { roots }),
    ...(nodeTargets.length === 0 ? {} : { nodeTargets }),
  };
}

function acceptanceOf({ acceptedDowntime = [], acceptedRevivals = [] }: PlanRequest): Partial<PlanContent> {
  return {
    ...(acceptedDowntime.length > 0 && { acceptedDowntime }),
    ...(acceptedRevivals.length > 0 && { acceptedRevivals }),
  };
}

/** Safety rule: checks never delay a repair or a rollback. An upgrade that only replaces failed nodes of a running cluster is a repair. */
function checksOf(
  { intent: asked, resize, checks: given = [] }: PlanRequest,
  { moves, skipped, forms }: Pick<Plan, 'forms' | 'moves' | 'skipped'>,
  converts: boolean,
): Pick<Plan, 'checks'> {
  const isRepair =
    forms === 'yes' || (!converts && resize === undefined && replacesOnlyFailed({ moves, skipped }));
  const intent = resize === undefined ? asked : 'upgrade';
  if ((intent !== 'upgrade' && intent !== 'restart') || isRepair || given.length === 0) return {};
  // Copy only the data fields, because the given checks also carry functions and time limits that do not belong in a stored plan.
  return {
    checks: given.map(({ name, at, says, nodes, rollback }) => ({
      name,
      at,
      says,
      ...(nodes === undefined ? {} : { nodes }),
      ...(rollback === undefined || resize !== undefined || intent === 'restart' ? {} : { rollback }),
    })),
  };
}

function withPreviousState(move: Move, request: PlanRequest, states: readonly NodeState[]): Move {
  const state = states.find(({ spec }) => spec.name === move.node);
  if (state === undefined) return move;
  const release = narrowToNode(request.release, request.nodeTargets, move.node);
  if (release.strategy === 'restart' || release.strategy === 'group')
    return { ...move, was: recordMember(state) };
  if (release.strategy === 'replace-root-volume')
    return { ...move, was: nodeBefore(state, { ...request, release }) };
  // A leaderless or described service has no list of ids that would reveal a different member in the node's place, so record the member id.
  const { traits } = request.rules;
  if ((hasLeader(traits) && !isDescribed(traits)) || state.member === null || move.rebuild === true)
    return move;
  return { ...move, was: { image: state.instance?.image ?? null, member: state.member } };
}
