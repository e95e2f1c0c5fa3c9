import type { Stretch } from '@moult/report/internal';
import type { Plan } from '@moult/rolling-upgrade/internal';
import type { QuorumSample } from './sampler.js';

/**
 * A voter that knows no leader while another member leads counts as out only after this time (ms), because members learn of an election one
 * by one. A partitioned member stays leaderless for longer.
 */
const leaderlessMs = 1_000;

/**
 * The time spans in which a node was not a voter, each from its last response as a voter to the next. A node counts as absent after two
 * failed polls in a row (one may be a network glitch), a response as a learner, or a second without a leader while another member leads.
 * Polls missed because this process stalled count as absence only between two failed polls. The spans are clipped to `window`.
 *
 * With `of` set to `vote`, only voting counts: a PostgreSQL standby votes even without a leader.
 */
export function absencesOf(
  samples: readonly QuorumSample[],
  node: string,
  window: Stretch,
  of: 'service' | 'vote' = 'service',
): readonly Stretch[] {
  // Collects the times at which another member reported itself as leader. Followers' reports are ignored, because they keep naming a dead
  // leader until they time out.
  const followed = samples
    .filter((one) => one.node !== node && reportsItselfLeader(one))
    .map(({ answered }) => answered)
    .sort((a, b) => a - b);
  const absences: Stretch[] = [];
  /** When the node was last known to be a voter; null after a gap in the samples. */
  let known: number | null = window.from;
  let between: QuorumSample[] = [];
  let isStalled = false;
  const endAt = (end: number): void => {
    const to = isStalled ? (between.at(-1)?.answered ?? end) : end;
    const began = known ?? between[0]?.asked ?? to;
    // A late response may belong to a query sent during the previous absence. Absences must not overlap.
    const from = Math.max(began, absences.at(-1)?.to ?? began);
    if (to > from && isAbsence(between)) absences.push({ from, to });
    between = [];
  };
  for (const sample of samples) {
    if (sample.node !== node) continue;
    if (sample.answer.kind === 'not-sampled') {
      if (between.length === 0) known = null;
      isStalled = true;
      continue;
    }
    if (isIn(sample, followed, of)) {
      endAt(sample.answered);
      known = sample.asked;
    } else between.push(sample);
    isStalled = false;
  }
  endAt(window.to);
  return absences;
}

/**
 * How long (ms) before a stop another node's absence may seem to begin without counting against the run. The engine may act on observations
 * of the age `freshMs`, and an absence is dated from the last sample before it. Pure.
 */
export function computeToleranceMs({ settings }: Pick<Plan, 'settings'>, everyMs = 0): number {
  return Math.max(settings.freshMs, everyMs);
}

function reportsItselfLeader({ node, answer }: QuorumSample): boolean {
  return answer.kind === 'answered' && answer.leader === node;
}

function isIn(
  { asked, answered, answer }: QuorumSample,
  followed: readonly number[],
  of: 'service' | 'vote',
): boolean {
  if (answer.kind !== 'answered' || answer.role === 'learner') return false;
  if (of === 'vote' && answer.votes === true) return true;
  // While no member has a leader, an election is in progress and the voters count as present.
  return (
    answer.leader !== null || !hasBetween(followed, asked - leaderlessMs / 2, answered + leaderlessMs / 2)
  );
}

/** Whether the samples between two responses as a voter amount to an absence. */
function isAbsence(between: readonly QuorumSample[]): boolean {
  const silent = between.filter(({ answer }) => answer.kind === 'silent');
  const learner = between.some(({ answer }) => answer.kind === 'answered' && answer.role === 'learner');
  const answered = between.filter(({ answer }) => answer.kind === 'answered');
  const alone = (answered.at(-1)?.answered ?? 0) - (answered[0]?.asked ?? 0) >= leaderlessMs;
  return silent.length > 1 || learner || alone;
}

/** Whether a sorted list has a timestamp in a range. It uses binary search, because the list has one entry per sample. */
function hasBetween(sorted: readonly number[], from: number, to: number): boolean {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] ?? Infinity) < from) low = middle + 1;
    else high = middle;
  }
  return (sorted[low] ?? Infinity) <= to;
}
