import { byInstance, groupByNode } from '../model/index-of.js';
import type { GuestSeen, InstanceSeen, Observation } from '../model/observation.js';
import type { NodeSpec } from '../model/release.js';
import { opening, type StepName, type Subject } from '../model/step-name.js';
import { hasPassed, type Progress, subjectOf } from '../journal/progress.js';
import type { Effect, Result } from '../journal/effect.js';
import type { Verdict } from '../journal/verdict.js';
import type { Move, Plan } from '../plan/plan.js';
import type { ServiceRules } from '../plan/service-rules.js';

/** Everything a decision may rest on. */
export interface Situation {
  readonly plan: Plan;
  readonly progress: Progress;
  readonly observation: Observation;
  /**
   * Steps (see `keyOf`) whose effect was called since the observation was made: it is older than they are, and
   * says nothing of what came of them.
   */
  readonly called?: ReadonlySet<string>;
  /** The service's downgrade rules. Absent: no node returns to its old root after another version has written to its data. */
  readonly rules?: Pick<ServiceRules, 'wayBack'>;
}

/** Names a step of a subject among all others. */
export function keyOf(subject: Subject, step: StepName): string {
  return `${subject} ${step}`;
}

/** A situation seen from one subject. */
export interface Site extends Situation {
  readonly subject: Subject;
}

/** A situation seen from one node. */
export interface NodeSite extends Site {
  readonly move: Move;
  readonly node: NodeSpec;
  /** The instance launched for this move in its current attempt; null before the launch is known to have happened. */
  readonly replacement: string | null;
}

/** A gate watches; it never acts. */
export type Gate<Here> = (here: Here) => Verdict;

/**
 * One step as data: what must hold before it acts, what it does, and what must be seen afterwards. A step whose
 * `after` holds already is not taken: that is how a run adopts what an earlier one did.
 */
export interface Step<Here> {
  readonly name: StepName;
  readonly before: readonly Gate<Here>[];
  /** The change still to be made, or null when there is none. */
  readonly act: (here: Here) => Effect | null;
  readonly after: readonly Gate<Here>[];
  /**
   * `on-this-look`: the intention is recorded, then the call is made. `on-a-fresh-look`: everything is looked at once
   * more in between, so that nothing but the lease check lies between the last look and the call. For what takes a
   * voter away or cannot be undone.
   */
  readonly acts: 'on-this-look' | 'on-a-fresh-look';
  /**
   * What tells that the effect has come about: a look that was begun after it was called, which is the rule, or already
   * the call's own answer.
   */
  readonly shownBy: 'a-later-look' | 'its-answer';
  /**
   * The step after which this one may begin, beside those in between. Without it a step begins when all before it in the
   * list have passed.
   */
  readonly begins?: StepName;
  /** Whether the step may run now although earlier steps have not passed. Its `before` gates still apply. */
  readonly beginsEarly?: (here: Here) => boolean;
  /** What is journaled when the step passes, beside its sentence. */
  readonly finds?: (here: Here) => Result;
  /** What follows when the deadline is over: a step to go back to. Without it, or with any other verdict, the run halts. */
  readonly late?: Gate<Here>;
  /** `once`: one look is enough. `steadily`: several passes in a row over the bake time. */
  readonly seen: 'once' | 'steadily';
}

/** The site of a node's move. */
export function nodeSite(situation: Situation, move: Move): NodeSite {
  const node = situation.plan.nodes.find((one) => one.name === move.node);
  if (node === undefined) throw new Error(`The plan moves ${move.node}, which it does not describe.`);
  return {
    ...situation,
    subject: move.node,
    move,
    node,
    replacement: replacementOf(situation.progress, move.node),
  };
}

/** The plan's moves, and those of nodes that lost their machine since, while the data was converted: no plan could know of them. */
export function movesOf({ plan, progress }: Pick<Situation, 'plan' | 'progress'>): readonly Move[] {
  const planned = new Set(plan.moves.map(({ node }) => node));
  const lost = plan.nodes.filter(
    ({ name }) => !planned.has(name) && Object.keys(subjectOf(progress, name).steps).length > 0,
  );
  return [...plan.moves, ...lost.map(({ name }) => moveOf(plan, name))];
}

/** The move of a node; of one that the plan leaves alone, that it comes back as it is. */
export function moveOf(plan: Plan, node: string): Move {
  const back: Move = { node, place: 'follower', because: '', from: null, change: 'return', canary: false };
  return plan.moves.find((move) => move.node === node) ?? back;
}

/** The moves among `moves` that are carried out together with `move`, including itself. */
export function waveOf(moves: readonly Move[], move: Move): readonly Move[] {
  return move.wave === undefined ? [move] : moves.filter(({ wave }) => wave === move.wave);
}

/** The nodes that the run has taken out of the quorum and not brought back. */
export function nodesOut(situation: Pick<Situation, 'plan' | 'progress'>): readonly string[] {
  return movesOf(situation)
    .map(({ node }) => node)
    .filter((node) => subjectOf(situation.progress, node).stage === 'out');
}

/** The nodes whose replacement has begun and is not finished: their instances are asked, and no others are bothered. */
export function nodesInHand({ subjects }: Progress): ReadonlySet<string> {
  const begun = Object.entries(subjects).filter(([, { steps }]) => steps['retire-old']?.kind !== 'passed');
  return new Set(begun.map(([subject]) => subject));
}

/** So many nodes are shown before they are in hand: the next in turn, and the one after it, since a leader lets others go first. */
const shownAhead = 2;

/**
 * The nodes whose instances and volumes a look shows: those in hand, and whose turn may come on this look. So a look costs the same in a
 * large cluster as in a small one. Undefined: all, because a step may be about any of them, or because none is left: an observer may take an
 * empty list for everything.
 */
export function nodesToShow(progress: Progress): readonly string[] | undefined {
  const { plan, subjects } = progress;
  if (plan === null || plan.forms === 'yes' || plan.conversion !== undefined) return undefined;
  const nodes = plan.moves.map(({ node }) => node);
  const inHand = nodesInHand(progress);
  const waiting = nodes.filter((node) => subjects[node] === undefined);
  const shown = [...nodes.filter((node) => inHand.has(node)), ...waiting.slice(0, shownAhead)];
  return shown.length === 0 ? undefined : shown;
}

/** The instance a node's launch gave back. */
export function replacementOf(progress: Progress, node: string): string | null {
  const launch = subjectOf(progress, node).steps.launch;
  if (launch === undefined || launch.kind === 'started') return null;
  const { instance } = launch.result;
  return typeof instance === 'string' ? instance : null;
}

/** The node's instances other than its replacement that are not gone. One that is shutting down still runs. */
export function lingering({ observation, node, replacement }: NodeSite): readonly InstanceSeen[] {
  const all = groupByNode(observation.cloud.instances).get(node.name) ?? [];
  return all.filter((one) => one.id !== replacement && one.state !== 'terminated');
}

/** The same without those whose end is under way: nothing more needs to be done about them. */
export function othersOf(here: NodeSite): readonly InstanceSeen[] {
  return lingering(here).filter((one) => one.state !== 'shutting-down');
}

/** Moves that are not finished, in the plan's order. */
export function unfinished(situation: Situation): readonly Move[] {
  return movesOf(situation).filter((move) => !hasPassed(situation.progress, move.node, 'retire-old'));
}

/** Members the cluster should have now: nodes that join count from the moment they are put in. */
export function expectedMembers({ plan, progress }: Situation): readonly string[] {
  if (plan.forms === 'yes') return plan.nodes.map((node) => node.name);
  const pending = new Set(
    plan.moves
      .filter((move) => move.change === 'join' && subjectOf(progress, move.node).stage === 'before')
      .map((move) => move.node),
  );
  return plan.nodes.map((node) => node.name).filter((name) => !pending.has(name));
}

/** Members whose health no gate waits for: those that were unhealthy when the plan was made, until their turn, and those that a wave has out. */
export function excused({ plan, progress }: Situation): ReadonlySet<string> {
  const waiting = plan.moves.filter(
    (move) => move.place === 'unhealthy' && subjectOf(progress, move.node).stage !== 'proven',
  );
  const inWave = plan.moves.filter(
    (move) => move.wave !== undefined && subjectOf(progress, move.node).stage === 'out',
  );
  return new Set([...[...waiting, ...inWave].map((move) => move.node), ...(plan.excused ?? [])]);
}

/** The subject a step belongs to when a gate at `here` sends the run back to it. */
export function ownerOf(step: StepName, here: Subject): Subject {
  return step === 'set-guard' ? opening : here;
}

/** What an instance, the replacement unless another is named, says of itself, recently; null when it is silent. */
export function guestOf(
  { observation, plan, replacement }: NodeSite,
  instance: string | null = replacement,
): Extract<GuestSeen['answer'], { kind: 'answered' }> | null {
  const guest = instance === null ? undefined : byInstance(observation.guests).get(instance);
  if (guest === undefined || guest.answer.kind === 'silent') return null;
  return observation.at - guest.at > plan.settings.freshMs ? null : guest.answer;
}
