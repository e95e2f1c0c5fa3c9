import type { Check } from '@moult/report/internal';
import { type Entry, hasLeader, type Plan } from '@moult/rolling-upgrade/internal';
import { absencesOf, computeToleranceMs } from '../traffic/absences.js';
import type { QuorumSample } from '../traffic/sampler.js';

/** The inputs of the check that only one node is down at a time. */
export interface TakenDown {
  readonly entries: readonly Entry[];
  readonly samples: readonly QuorumSample[];
  readonly plan: Plan;
  /** The interval between samples (ms), if it is not the default. */
  readonly everyMs?: number | undefined;
}

/**
 * Checks that no node was stopped while another was down, using the journal and the health polls of the members. Every node stopped earlier
 * must have passed its health check (the step `prove`). An unrelated outage that began less than `freshMs` before the stop is tolerated,
 * because the engine may act on observations of that age. Pure.
 */
export function checkOneAtATime({ entries, samples, plan, everyMs }: TakenDown): Check {
  const acts = entries.flatMap(({ at, fact }) =>
    fact.kind === 'effect-intended' && fact.step === 'take-down' ? [{ at, node: fact.subject }] : [],
  );
  const waves = new Map(
    plan.moves.flatMap(({ node, wave }) => (wave === undefined ? [] : [[node, wave] as const])),
  );
  const name =
    waves.size === 0
      ? 'no node was taken down while another was out'
      : 'no node was taken down while one of another wave was out';
  const areApart = (one: string, other: string): boolean =>
    (waves.get(one) ?? one) !== (waves.get(other) ?? other);
  const unproved = findEarlyTakeDowns(entries, areApart);
  if (unproved.length > 0) return { name, held: 'no', evidence: unproved.join('; ') };
  const [first] = samples;
  if (first === undefined || acts.length === 0) {
    return { name, held: 'undecided', evidence: 'nothing was sampled, or no node was taken down' };
  }
  const window = { from: first.asked, to: Math.max(...samples.slice(-50).map(({ answered }) => answered)) };
  const out = plan.nodes.map(({ name: node }) => ({ node, absences: absencesOf(samples, node, window) }));
  const toleranceMs = computeToleranceMs(plan, everyMs);
  const wrong = acts.flatMap((act) =>
    out
      .filter(
        ({ node, absences }) =>
          areApart(node, act.node) && absences.some((one) => covers(one, act.at, toleranceMs)),
      )
      .map(
        ({ node }) => `${act.node} was taken down at ${new Date(act.at).toISOString()} while ${node} was out`,
      ),
  );
  if (wrong.length > 0) return { name, held: 'no', evidence: wrong.join('; ') };
  const others = hasLeader(plan.service) ? 'all others voting' : 'all others up';
  return { name, held: 'yes', evidence: `${acts.length} nodes taken down, ${others} each time` };
}

/**
 * Finds nodes that were stopped before the previous node had passed its health check (the step `prove`). It uses the order of the journal
 * entries, because their timestamps may be equal.
 */
function findEarlyTakeDowns(
  entries: readonly Entry[],
  areApart: (one: string, other: string) => boolean,
): readonly string[] {
  const out = new Set<string>();
  return entries.flatMap(({ fact }) => {
    if (fact.kind === 'step-passed' && fact.step === 'prove') out.delete(fact.subject);
    if (fact.kind !== 'effect-intended' || fact.step !== 'take-down') return [];
    const { subject } = fact;
    const others = [...out].filter((node) => areApart(node, subject));
    out.add(subject);
    return others.map((node) => `${subject} was taken down before ${node} was verified as healthy`);
  });
}

function covers(
  { from, to }: { readonly from: number; readonly to: number },
  at: number,
  toleranceMs: number,
): boolean {
  return from < at - toleranceMs && at < to;
}
