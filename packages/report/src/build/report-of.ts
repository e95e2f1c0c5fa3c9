import { type Entry, type Plan, deadlinesOf, nodeOfSubject } from '@moult/rolling-upgrade/internal';
import type { Changed, ImageFacts, TerraformChange } from '../model/change.js';
import type { Environment } from '../model/environment.js';
import type { Stretch } from '../model/instants.js';
import type { ObservedLoad } from '../model/load.js';
import type { ObservedQuorum } from '../model/quorum.js';
import { reportVersion, type RunReport } from '../model/report.js';
import type { Lane, Timeline } from '../model/timeline.js';
import type { ObservedTraffic } from '../model/traffic.js';
import type { Check } from '../model/verdict.js';
import { addClusterSpans, type Finalized, type TerraformCall } from './cluster-spans.js';
import { derivedChecks } from './derived-checks.js';
import { isDone, lastPhase } from './last-phase.js';
import { lanesOf } from './lanes.js';
import { checkLoad } from './load-check.js';
import { type Fault, marksOf } from './marks.js';
import { type NodeFacts, nodeRowsOf } from './node-rows.js';
import { runChecksOf } from './run-checks.js';
import { type StepTaken, stepsTaken } from './steps-taken.js';
import { type ExpectedEnd, verdictOf } from './verdict-of.js';
import type { Gate } from '../model/gate.js';
import type { PlanShape } from '../model/plan-shape.js';
import type { Stop } from '../model/stop.js';

/** The inputs of a report. */
export interface ReportParts {
  /** The run's id within its cluster. */
  readonly run: string;
  readonly plan: Plan;
  readonly entries: readonly Entry[];
  /** A later run on the same nodes, such as a rollback. It is drawn on the same time axis, but does not affect the verdict. */
  readonly followed?: { readonly plan: Plan; readonly entries: readonly Entry[] };
  /** The previous release; null if there was none. */
  readonly releaseBefore: string | null;
  readonly images: { readonly from: ImageFacts | null; readonly to: ImageFacts };
  readonly terraform: readonly TerraformChange[] | null;
  /** The Terraform commands to show on the timeline. */
  readonly terraformCalls?: readonly TerraformCall[];
  /** The finalization to show on the timeline. */
  readonly finalized?: Finalized | undefined;
  readonly nodes: readonly NodeFacts[];
  readonly faults: readonly Fault[];
  readonly traffic: ObservedTraffic | null;
  /** The heavy load of a rehearsal. Omit if there was none. */
  readonly load?: ObservedLoad | undefined;
  readonly quorum: ObservedQuorum | null;
  /** The caller's checks, in addition to those that the report derives. */
  readonly checks: readonly Check[];
  /**
   * Speed checks that account for the host's load. If given, they replace the report's own checks of the write pause and the quorum. A
   * failed one fails the run; an undecided one is only a remark.
   */
  readonly speed?: readonly Check[];
  readonly environment: Environment;
  /** The expected end of the run, `done` by default. A scenario with a bad image must halt. */
  readonly expected?: ExpectedEnd;
}

/** Builds the report of a run, including its verdict. Pure. */
export function reportOf(parts: ReportParts): RunReport {
  const { plan, entries, traffic, load, quorum, environment, speed = null } = parts;
  const steps = stepsTaken(entries);
  const rows = nodeRowsOf({ plan, entries, steps, nodes: parts.nodes, quorum });
  const run = isDone(entries) ? 'done' : 'not-done';
  const checks = [
    ...parts.checks,
    ...(load === undefined ? [] : [checkLoad(load)]),
    ...derivedChecks({ plan, rows, quorum: speed === null ? quorum : null, run }),
  ];
  return {
    schema: reportVersion,
    run: parts.run,
    window: windowOf(parts),
    verdict: verdictOf({
      entries,
      steps,
      checks,
      speed,
      traffic,
      environment,
      made: parts.checks.length,
      expected: parts.expected ?? 'done',
    }),
    stop: stopOf(entries),
    changed: changedOf(parts),
    plan: planShapeOf(plan),
    timeline: addClusterSpans(timelineOf(parts, steps), parts.terraformCalls ?? [], parts.finalized),
    gates: gatesOf(plan, steps),
    nodes: rows,
    checks: [...checks, ...(speed ?? [])],
    ...runChecksOf(entries),
    traffic,
    ...(load !== undefined && { load }),
    quorum,
    environment,
  };
}

/** Builds the timeline of a run, including the steps of a later run such as a rollback. The start of that run is not marked as a takeover. */
function timelineOf({ plan, entries, faults, followed }: ReportParts, steps: readonly StepTaken[]): Timeline {
  const lanes = lanesOf(plan, steps);
  const marks = marksOf(entries, faults);
  if (followed === undefined) return { lanes, marks };
  const later = lanesOf(followed.plan, stepsTaken(followed.entries));
  const spansOf = (node: string | null): Lane['spans'] => later.find((one) => one.node === node)?.spans ?? [];
  return {
    lanes: lanes.map(({ node, spans }) => ({ node, spans: [...spans, ...spansOf(node)] })),
    marks: [...marks, ...marksOf(followed.entries, [])].sort((a, b) => a.at - b.at),
  };
}

function changedOf({ plan, releaseBefore, images, terraform }: ReportParts): Changed {
  return {
    cluster: plan.cluster,
    release: { from: releaseBefore, to: plan.release },
    image: images,
    template: plan.template,
    terraform,
  };
}

function windowOf(parts: ReportParts): Stretch {
  const { entries, followed, traffic, quorum, faults, terraformCalls = [], finalized = null } = parts;
  const instants = [
    ...[...entries, ...(followed?.entries ?? [])].map(({ at }) => at),
    ...faults.map(({ at }) => at),
    ...[traffic, quorum, finalized, ...terraformCalls].flatMap((seen) =>
      seen === null ? [] : [seen.from, seen.to],
    ),
  ];
  if (instants.length === 0) return { from: 0, to: 0 };
  return { from: reduce(instants, Math.min), to: reduce(instants, Math.max) };
}

/** The minimum or maximum of many timestamps. Spreading them into `Math.min` would exceed the argument limit for a long journal. */
function reduce(instants: readonly number[], pick: (a: number, b: number) => number): number {
  return instants.reduce((a, b) => pick(a, b));
}

/** Every step that passed, in order, with its measurements. */
function gatesOf(plan: Plan, steps: readonly StepTaken[]): readonly Gate[] {
  const deadlines: Readonly<Partial<Record<string, number>>> = deadlinesOf(plan.settings);
  return steps
    .filter(({ state }) => state === 'passed')
    .map(({ node, step, from, to, attempt, says }) => ({
      node,
      step,
      attempt,
      at: to,
      tookMs: to - from,
      deadlineMs: deadlines[step] ?? null,
      says: says.split('; ').filter((one) => one !== ''),
    }));
}

/** The plan without the ids that differ between environments. */
function planShapeOf(plan: Plan): PlanShape {
  const { deadlinesMs, ...scalars } = plan.settings;
  const deadlines = Object.entries(deadlinesMs).map(([step, ms]) => [`deadline ${step}`, ms] as const);
  return {
    hash: plan.hash,
    intent: plan.intent,
    strategy: plan.strategy,
    service: plan.service.name,
    serviceVersion: plan.serviceVersion,
    nodes: plan.nodes.length,
    moves: plan.moves.map(({ node, place, because, canary, wave }) => ({
      node,
      place,
      because,
      canary,
      ...(wave === undefined ? {} : { wave }),
    })),
    skipped: plan.skipped,
    cautions: plan.cautions,
    settings: { ...scalars, ...Object.fromEntries(deadlines) },
  };
}

/** Returns the node, step and reason of a run's halt; null if the run never halted or has since been resumed. */
function stopOf(entries: readonly Entry[]): Stop | null {
  const last = lastPhase(entries);
  if (last?.kind !== 'halted') return null;
  const { subject, step, because, evidence, safe, next } = last.halt;
  return {
    node: nodeOfSubject(subject),
    step,
    because,
    safe,
    next,
    seen: evidence.map(({ on, says, evidence: numbers }) => ({
      on,
      says,
      numbers: Object.fromEntries(
        Object.entries(numbers).map(([name, value]) => [
          name,
          Array.isArray(value) ? value.join(', ') : String(value),
        ]),
      ),
    })),
  };
}
