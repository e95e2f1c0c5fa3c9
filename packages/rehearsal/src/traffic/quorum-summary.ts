import {
  hasTerms,
  leaderChanges,
  type ObservedQuorum,
  type LeaderTerm,
  type Stretch,
  type VoterCount,
} from '@moult/report/internal';
import { absencesOf } from './absences.js';
import type { QuorumSample } from './sampler.js';

/** The run during which the samples were taken. */
export interface SampledRun {
  readonly nodes: readonly string[];
  readonly everyMs: number;
  /** When each node was being replaced. */
  readonly replacements: readonly (Stretch & { readonly node: string })[];
}

/** Summarizes the samples; null if there are none. Pure. */
export function summariseQuorum(samples: readonly QuorumSample[], run: SampledRun): ObservedQuorum | null {
  const [first] = samples;
  if (first === undefined) return null;
  const window = {
    from: samples.reduce((least, { asked }) => Math.min(least, asked), first.asked),
    to: samples.reduce((most, { answered }) => Math.max(most, answered), first.answered),
  };
  const terms = listLeaderTerms(samples, window);
  const leaderTerms = terms.length > 0 ? terms : listLeaders(samples, window);
  const absences = run.nodes.map((node) => ({ node, out: absencesOf(samples, node, window) }));
  const voters = voterCounts(
    run.nodes.flatMap((node) => absencesOf(samples, node, window, 'vote')),
    run.nodes.length,
    window,
  );
  return {
    ...window,
    ...(samples.some(({ answer }) => answer.kind === 'answered' && answer.role === 'replica')
      ? { leaderless: true }
      : {}),
    everyMs: run.everyMs,
    members: run.nodes.length,
    samples: samples.filter(({ answer }) => answer.kind !== 'not-sampled').length,
    fewestVoters: voters.reduce((least, one) => (one.voters < least.voters ? one : least)),
    leaderChanges: leaderChanges(leaderTerms, window),
    reigns: leaderTerms,
    voters,
    termIncrements: countNewTerms(leaderTerms, window) ?? 0,
    nodes: absences.map(({ node, out }) => {
      const during = run.replacements.find((one) => one.node === node);
      const begun = during === undefined ? null : countNewTerms(leaderTerms, during);
      return {
        node,
        out,
        outMs: out.reduce((sum, { from, to }) => sum + to - from, 0),
        termIncrements: hasTerms({ reigns: leaderTerms }) ? begun : null,
        leaderChanges: during === undefined || begun === null ? null : leaderChanges(leaderTerms, during),
      };
    }),
  };
}

/** The number of terms started within a time span; null if no term was known by then. */
function countNewTerms(leaderTerms: readonly LeaderTerm[], { from, to }: Stretch): number | null {
  const before = termAt(leaderTerms, from);
  const after = termAt(leaderTerms, to);
  return before === null || after === null ? null : after - before;
}

/** How many voters there were at every instant; never empty. Pure. */
export function voterCounts(
  absences: readonly Stretch[],
  members: number,
  window: Stretch,
): readonly [VoterCount, ...VoterCount[]] {
  const changes = absences.flatMap(({ from, to }) => [
    { at: from, by: -1 },
    { at: to, by: 1 },
  ]);
  // At equal timestamps, process the return first, so that the two absences do not overlap.
  changes.sort((a, b) => a.at - b.at || b.by - a.by);
  const counts: VoterCount[] = [];
  let { from } = window;
  let voters = members;
  for (const { at, by } of changes) {
    if (at > from) counts.push({ from, to: at, voters });
    from = at;
    voters += by;
  }
  const last = { from, to: window.to, voters };
  const [head, ...rest] = from < window.to ? [...counts, last] : counts;
  return head === undefined ? [last] : [head, ...rest];
}

/**
 * The leader of each term, as the members reported it. A higher term ends the previous one. A term has at most one leader, whose name may
 * become known later; failed queries do not end it.
 */
function listLeaderTerms(samples: readonly QuorumSample[], window: Stretch): readonly LeaderTerm[] {
  const leaderTerms: { from: number; to: number; leader: string | null; term: number }[] = [];
  const answers = samples
    .flatMap(({ answered, answer }) => (answer.kind === 'answered' ? [{ ...answer, at: answered }] : []))
    .sort((a, b) => a.at - b.at);
  for (const { at, term, leader = null } of answers) {
    if (term === undefined) continue;
    const last = leaderTerms.at(-1);
    if (last === undefined || term > last.term) {
      if (last !== undefined) last.to = at;
      leaderTerms.push({ from: last === undefined ? window.from : at, to: window.to, leader, term });
    } else if (term === last.term && last.leader === null && leader !== null) {
      last.to = at;
      leaderTerms.push({ from: at, to: window.to, leader, term });
    }
  }
  return leaderTerms.filter(({ from, to }) => to > from);
}

/** The leaders of a service that reports no terms. Only a member's claim for itself counts, because followers keep naming a dead leader. */
function listLeaders(samples: readonly QuorumSample[], window: Stretch): readonly LeaderTerm[] {
  const claims = samples.filter(({ node, answer }) => answer.kind === 'answered' && answer.leader === node);
  const changes = claims.filter(({ node }, index) => node !== claims[index - 1]?.node);
  return changes.map(({ node, asked }, index) => ({
    from: index === 0 ? window.from : asked,
    to: changes[index + 1]?.asked ?? window.to,
    leader: node,
    term: 0,
  }));
}

/** The highest term known at an instant; null before the first answer. */
function termAt(leaderTerms: readonly LeaderTerm[], at: number): number | null {
  return leaderTerms.findLast(({ from }) => from <= at)?.term ?? null;
}
