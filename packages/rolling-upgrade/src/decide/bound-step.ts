import type { Effect, Result } from '../journal/effect.js';
import { subjectOf } from '../journal/progress.js';
import type { Verdict } from '../journal/verdict.js';
import { opening, type StepName, type Subject } from '../model/step-name.js';
import type { Move } from '../plan/plan.js';
import { type NodeSite, nodeSite, type Site, type Situation, type Step } from './site.js';
import { closingSteps, openingSteps } from './strategies.js';

/** A node (or the cluster) that may make progress now, and a step that it may take. `step` is null once all its steps have passed. */
export interface Active {
  readonly subject: Subject;
  readonly step: BoundStep | null;
  /**
   * `ahead`: the node's new instance is launched while an earlier node is still being replaced. Its failures halt the run only when this
   * node becomes the current one.
   */
  readonly turn: 'now' | 'ahead';
}

/** A step bound to the node and situation that it applies to. */
export interface BoundStep {
  readonly name: StepName;
  readonly seen: Step<Site>['seen'];
  readonly acts: Step<Site>['acts'];
  readonly shownBy: Step<Site>['shownBy'];
  readonly repeats: boolean;
  readonly before: () => readonly Verdict[];
  readonly act: () => Effect | null;
  readonly after: () => readonly Verdict[];
  readonly finds: () => Result | undefined;
  readonly late: () => Verdict | undefined;
  readonly move: Move | null;
}

/** The steps among `steps` that a node may take now. */
export function inTurn(
  situation: Situation,
  move: Move,
  steps: readonly Step<NodeSite>[],
  turn: Active['turn'],
): readonly Active[] {
  const here = nodeSite(situation, move);
  const open = openSteps(here, steps);
  if (open.length === 0) return [{ subject: move.node, turn, step: null }];
  return open.map((step) => ({ subject: move.node, turn, step: bind(step, here, move) }));
}

/** The step that the opening or closing phase may take now. */
export function clusterEnd(
  situation: Situation,
  subject: typeof opening,
  steps: readonly Step<Site>[] = (subject === opening ? openingSteps : closingSteps)(situation.plan),
): Active {
  const here: Site = { ...situation, subject };
  const [next] = openSteps(here, steps);
  return {
    subject,
    turn: 'now',
    step: next === undefined ? null : bind(next, here, null),
  };
}

/** The first step that has not passed, plus any later steps that may run in parallel with it. */
function openSteps<Here extends Site>(here: Here, steps: readonly Step<Here>[]): readonly Step<Here>[] {
  const states = subjectOf(here.progress, here.subject).steps;
  const passed = (name: StepName): boolean => states[name]?.kind === 'passed';
  const [first, ...later] = steps.filter((step) => !passed(step.name));
  if (first === undefined) return [];
  const parallel = later.filter(({ begins }) => begins !== undefined && passed(begins));
  // Steps that begin early, such as the volume attach, are listed last. A rejected call skips the steps after it, so attach retries would
  // otherwise delay the address move.
  return [first, ...parallel, ...later.filter(({ beginsEarly }) => beginsEarly?.(here) === true)];
}

/** Binds a step to its context. */
export function bind<Here>(step: Step<Here>, here: Here, move: Move | null): BoundStep {
  return {
    name: step.name,
    seen: step.seen,
    acts: step.acts,
    shownBy: step.shownBy,
    repeats: step.repeats === true,
    move,
    before: () => step.before.map((gate) => gate(here)),
    act: () => step.act(here),
    after: () => step.after.map((gate) => gate(here)),
    finds: () => step.finds?.(here),
    late: () => step.late?.(here),
  };
}
