import { leaderOf } from '../model/health.js';
import { closing, opening, type StepName, type Subject } from '../model/step-name.js';
import type { Move } from '../plan/plan.js';
import type { Halt } from '../journal/halt.js';
import { hasPassed, subjectOf } from '../journal/progress.js';
import { isLeftToRollback } from './abort-root.js';
import { isCreationAbandoned } from './abort-wait.js';
import { type Active, bind, clusterEnd, inTurn } from './bound-step.js';
import { halfConverted, nodeWithoutMachine } from './data-site.js';
import { keepsOldMember } from './group-site.js';
import { isWithdrawn } from './membership.js';
import { isSafePoint } from './safe-point.js';
import { hasTriedLaunch, mayLaunchAhead } from './launch-ahead.js';
import {
  moveOf,
  movesOf,
  nodeSite,
  type Site,
  type Situation,
  type Step,
  unfinished,
  waveOf,
} from './site.js';
import { findNodeToUnprepare, unpreparingSteps, withNodeCalls } from './steps/calls.js';
import { withRebuild } from './steps/rebuild.js';
import { joiningSteps, leavingSteps, withdrawingSteps } from './steps/resize.js';
import { afterWithdrawal, withdrawalSteps } from './steps/withdraw-successor.js';
import { abortingSteps, aheadUntil, backTo, listNodeSteps, returningSteps } from './strategies.js';

/** Whether the operator has asked to stop at the next safe point. */
export type StopRequest = 'none' | 'safe-point';

/** The nodes and steps that may make progress now. Several are returned only if the quorum is not at risk; none means that the run ends. */
export function active(situation: Situation, stop: StopRequest): readonly Active[] {
  const { progress } = situation;
  const { phase } = progress;
  // A half-converted cluster cannot work, so the conversion continues even after a stop, pause or abort.
  const half = halfConverted(situation);
  if (half !== null) return recoverySteps(situation) ?? [clusterEnd(situation, half)];
  if (phase.kind === 'aborting')
    return (situation.plan.strategy === 'group' ? chooseGroupAbortSteps : chooseAbortSteps)(
      situation,
      phase.after,
    );
  const settling = phase.kind === 'paused' || stop === 'safe-point';
  if (progress.undos === undefined) return chooseSteps(situation, settling);
  const prepared = findNodeToUnprepare(
    situation,
    settling ? undefined : nextMove(situation, unfinished(situation)),
  );
  return prepared === undefined
    ? chooseSteps(situation, settling)
    : inTurn(situation, prepared, unpreparingSteps, 'now');
}

function chooseSteps(situation: Situation, settling: boolean): readonly Active[] {
  const { plan, progress } = situation;
  if (settling && isSafePoint(situation)) return [];
  // If the guard against automatic member removal was found disabled, enable it before anything else, even the recovery of a node.
  if (!hasPassed(progress, opening, 'set-guard')) return [clusterEnd(situation, opening)];
  // Before stopping, finish the nodes that are down.
  const out = movesOf(situation).filter((move) => subjectOf(progress, move.node).stage === 'out');
  if (settling) return out.flatMap((move) => whole(situation, move));
  const left = unfinished(situation);
  if (left.length === 0)
    return hasPassed(progress, closing, 'restore-guard') ? [] : [clusterEnd(situation, closing)];
  if (plan.forms === 'yes') return left.flatMap((move) => whole(situation, move));
  return nextWave(situation, left);
}

/** The recovery steps for a node that lost its instance during a data conversion. Null if every node has an instance. */
function recoverySteps(situation: Situation): readonly Active[] | null {
  const node = nodeWithoutMachine(situation)?.name;
  if (node === undefined) return null;
  const move = moveOf(situation.plan, node);
  const { steps } = subjectOf(situation.progress, node);
  if (steps['start-service']?.kind !== 'passed') return inTurn(situation, move, returningSteps, 'now');
  const step = backTo(steps.launch === undefined ? 'take-down' : 'launch');
  return [{ subject: node, turn: 'now', step: bind(step, nodeSite(situation, move), move) }];
}

/**
 * The nodes of the current wave (a batch that is replaced together) that the run has taken down, except those in `halted`. The run finishes
 * them before it halts.
 */
export function startedExcept(situation: Situation, halted: readonly Subject[]): readonly Active[] {
  return unfinished(situation)
    .filter(({ node, wave }) => wave !== undefined && !halted.includes(node))
    .filter(({ node }) => subjectOf(situation.progress, node).stage !== 'before')
    .flatMap((move) => whole(situation, move));
}

/** The steps of the current wave (a single node in a plan without waves), plus the early instance launches for the next wave. */
function nextWave(situation: Situation, left: readonly Move[]): readonly Active[] {
  const current = nextMove(situation, left);
  if (current === undefined) return [];
  const wave = waveOf(left, current);
  const now = wave.flatMap((move) => whole(situation, move));
  const later = left.filter((move) => !wave.includes(move));
  const next = mayLaunchAhead(situation, wave) ? nextMove(situation, later) : undefined;
  const ahead = next === undefined ? [] : waveOf(left, next);
  const boot = (move: Move): readonly Active[] => until(situation, move, aheadUntil);
  // A first attempt comes first, because the current wave may not wait again before it stops its members. A refused launch, such as one
  // beyond a quota, is repeated only while the current wave waits.
  const untried = ahead.filter(({ node }) => !hasTriedLaunch(situation.progress, node));
  return [...untried.flatMap(boot), ...now, ...ahead.filter((move) => !untried.includes(move)).flatMap(boot)];
}

/**
 * The node to replace next: the one in progress, or else the first that is not the current leader. An unhealthy leader is not postponed,
 * because no other member may stop until it is repaired.
 */
export function nextMove(situation: Situation, left: readonly Move[]): Move | undefined {
  const { progress, plan, observation } = situation;
  const inHand = left.find((move) => subjectOf(progress, move.node).stage !== 'before');
  if (inHand !== undefined) return inHand;
  if (plan.resize !== undefined) return left[0];
  const leader = leaderOf(observation, plan.settings.freshMs);
  return left.find((move) => move.node !== leader || move.place === 'unhealthy') ?? left[0];
}

/** An abort first removes the node at which a resize has halted, unless it is a voter or an abort has halted in that removal. */
function chooseAbortSteps(situation: Situation, halt: Halt | null): readonly Active[] {
  const { progress } = situation;
  const move = unfinished(situation).find(({ node }) => node === halt?.subject);
  const isStuck = withdrawingSteps.some(({ name }) => name === halt?.step) && progress.aborts !== 1;
  if (move === undefined || isStuck) return whileAborting(situation);
  const isLeaving = isWithdrawn(situation, move) || hasPassed(progress, move.node, 'remove-member');
  return isLeaving ? inTurn(situation, move, withdrawingSteps, 'now') : whileAborting(situation);
}

/** From this abort on, a halt in a group's node ends the run with that node as it is. The earlier ones try again. */
const lastAbort = 3;

/** An abort leaves an Auto Scaling group with one instance for the current node: the old one, unless its member may have left already. */
function chooseGroupAbortSteps(situation: Situation, halt: Halt | null): readonly Active[] {
  const { plan, progress } = situation;
  const move = plan.moves.find(({ node }) => subjectOf(progress, node).stage === 'out');
  if (move !== undefined && !isGivenUp(situation, move, halt)) return whole(situation, move);
  const ending = remainingAbortSteps(abortingSteps(plan), halt);
  const isOver = ending.every((step) => hasPassed(progress, closing, step.name));
  return isOver ? [] : [clusterEnd(situation, closing, ending)];
}

/** A withdrawal is never given up before it has been tried. */
function isGivenUp(situation: Situation, { node }: Move, halt: Halt | null): boolean {
  if (halt?.subject !== node || (situation.progress.aborts ?? 0) < lastAbort) return false;
  return !keepsOldMember(situation, node) || withdrawalSteps.some(({ name }) => name === halt.step);
}

/** `undo-calls` is not skipped as a whole, because it skips only the call that has failed. */
function remainingAbortSteps(steps: readonly Step<Site>[], after: Halt | null): readonly Step<Site>[] {
  const isSkipping = after?.subject === closing && after.step !== 'undo-calls';
  return steps.slice(isSkipping ? steps.findIndex((step) => step.name === after.step) + 1 : 0);
}

function whileAborting(situation: Situation): readonly Active[] {
  const { plan, progress } = situation;
  const { phase } = progress;
  const after = phase.kind === 'aborting' ? phase.after : null;
  // An abort after a halt skips the stuck step, which would only halt again. Nodes that stay down are reported.
  const stuckAt = after?.subject ?? null;
  const ending = remainingAbortSteps(abortingSteps(plan), after);
  if (ending.every((step) => hasPassed(progress, closing, step.name))) return [];
  const left = unfinished(situation);
  const begun = left
    .filter((move) => subjectOf(progress, move.node).stage !== 'before')
    .filter((move) => !isLeftToRollback(nodeSite(situation, move)));
  if (begun.length > 0 && stuckAt === null && !isCreationAbandoned(situation)) {
    if (!hasPassed(progress, opening, 'set-guard')) return [clusterEnd(situation, opening)];
    // An abort during cluster creation still starts every node, because members become healthy only together.
    return (plan.forms === 'yes' ? left : begun).flatMap((move) => whole(situation, move));
  }
  // Resolve launches with an unknown outcome first, or their instances could not be cleaned up.
  const unsettled = plan.moves.filter((move) => move.node !== stuckAt && isUnsettled(situation, move.node));
  if (unsettled.length > 0) return unsettled.flatMap((move) => until(situation, move, 'test-replacement'));
  return [clusterEnd(situation, closing, ending)];
}

/**
 * How long an abort retries a launch with an unknown outcome, in multiples of the call timeout. An earlier launch that succeeded returns
 * its instance on the first retry, so one that keeps failing for this long has created nothing.
 */
const settlingCalls = 3;

function isUnsettled({ plan, progress, observation }: Situation, node: string): boolean {
  const { launch } = subjectOf(progress, node).steps;
  const triedMs = observation.at - Math.max(launch?.at ?? 0, progress.attachedAt);
  return launch?.kind === 'intended' && triedMs <= settlingCalls * plan.settings.callMs;
}

function whole(situation: Situation, move: Move): readonly Active[] {
  const { strategy, resize } = situation.plan;
  if (strategy === 'group') return chooseGroupSteps(situation, move);
  if (isWithdrawn(situation, move)) return inTurn(situation, move, withdrawingSteps, 'now');
  if (resize !== undefined)
    return inTurn(situation, move, move.change === 'join' ? joiningSteps : leavingSteps, 'now');
  const isLaunched = subjectOf(situation.progress, move.node).steps.launch !== undefined;
  // Under `replace-root-volume`, a node has a launch step only if it lost its instance. Its new instance already runs the new image.
  const steps = listNodeSteps(
    strategy === 'replace-root-volume' && isLaunched ? { strategy: 'swap' } : situation.plan,
  );
  return inTurn(
    situation,
    move,
    withNodeCalls(situation.plan, move, move.rebuild === true ? withRebuild(steps) : steps),
    'now',
  );
}

function chooseGroupSteps(situation: Situation, move: Move): readonly Active[] {
  if (hasPassed(situation.progress, move.node, 'exit-standby'))
    return [
      { subject: move.node, turn: 'now', step: bind(afterWithdrawal, nodeSite(situation, move), move) },
    ];
  const steps = keepsOldMember(situation, move.node) ? withdrawalSteps : listNodeSteps(situation.plan);
  return inTurn(situation, move, steps, 'now');
}

function until(situation: Situation, move: Move, end: StepName): readonly Active[] {
  const steps = situation.plan.resize === undefined ? listNodeSteps(situation.plan) : joiningSteps;
  return inTurn(
    situation,
    move,
    steps.slice(
      0,
      steps.findIndex((step) => step.name === end),
    ),
    'ahead',
  );
}
