import { silences } from '@moult/history-checker/internal';
import type { TrafficRecord } from '@moult/operator/internal/traffic';
import type { Check, ObservedQuorum, Stretch } from '@moult/report/internal';
import { type Entry, type Plan, quorumOf } from '@moult/rolling-upgrade/internal';
import { seconds } from '../host/waits.js';
import { computeToleranceMs } from '../traffic/absences.js';
import { voterCounts } from '../traffic/quorum-summary.js';
import { defaultSampling } from '../traffic/sampler.js';
import { downTimes, judgeOverBudget, type SpeedRules, type Timed } from './speed.js';

const name = 'the quorum held throughout';

/** The inputs of the quorum check. */
export interface QuorumParts {
  readonly quorum: ObservedQuorum;
  readonly plan: Plan;
  readonly runs: readonly (readonly Entry[])[];
  readonly record: TrafficRecord;
  /** The timeout of a sample (ms), if it is not the default. */
  readonly deadlineMs?: number | undefined;
}

/**
 * Checks that the cluster always had a quorum. A loss that the upgrade caused always fails: two nodes stopped, or one stopped while another
 * was down. Any other unreachable voter may just have been starved of CPU, so that loss counts only if writes also paused for longer than
 * the polling timeout, not counting CPU and disk waits. Pure.
 */
export function quorumCheck(parts: QuorumParts, rules: SpeedRules): Check {
  const { quorum, plan, runs, record, deadlineMs = defaultSampling.deadlineMs } = parts;
  const toleranceMs = computeToleranceMs(plan, quorum.everyMs);
  const { members, fewestVoters, samples, nodes } = quorum;
  const needed = quorumOf(members);
  const count = (voters: number): string => `${voters} of ${members} voters`;
  const isBelow = ({ voters }: { readonly voters: number }): boolean => voters < needed;
  // Looks for a quorum loss caused by the upgrade first. The total count of voters could hide it, because a node that is not yet verified
  // may already vote.
  const ours = voterCounts(outagesCausedByRun(nodes, runs, toleranceMs), members, quorum).find(isBelow);
  if (ours !== undefined) {
    const evidence = `${count(ours.voters)} for ${seconds(ours.to - ours.from)} caused by the upgrade, ${needed} needed`;
    return { name, held: 'no', evidence };
  }
  if (fewestVoters.voters >= needed) {
    const evidence = `never fewer than ${count(fewestVoters.voters)}, ${needed} needed, in ${samples} samples`;
    return { name, held: 'yes', evidence };
  }
  const lost = quorum.voters.filter(isBelow);
  const silent = lost.flatMap((one) =>
    findLongWritePauses(one, record, deadlineMs).map((stretch) => ({ ...one, ...stretch })),
  );
  const [first, ...rest] = silent.map(({ from, to, voters }): Timed => {
    const says = `${count(voters)} answered, ${needed} needed, and no write was acknowledged for ${seconds(to - from)}; the upgrade had not taken the others down`;
    return { from, to, says };
  });
  if (first === undefined) {
    const [short, longest] = [fewestVoters.to - fewestVoters.from, deadlineMs].map(seconds);
    const evidence = `${count(fewestVoters.voters)} answered for ${short}, in which clients went without a write for no longer than ${longest}`;
    return { name, held: 'yes', evidence };
  }
  return judgeOverBudget([first, ...rest], deadlineMs, { name, what: 'the voters', rules });
}

/** The outages that the run is responsible for: of a node that it took down, and of a node that was out when it took another down. */
function outagesCausedByRun(
  nodes: ObservedQuorum['nodes'],
  runs: QuorumParts['runs'],
  freshMs: number,
): readonly Stretch[] {
  const down = runs.flatMap(downTimes);
  return nodes.flatMap(({ node, out }) =>
    out.filter(({ from, to }) =>
      down.some((one) =>
        one.node === node ? one.from < to && from < one.to : from < one.from - freshMs && one.from < to,
      ),
    ),
  );
}

/** The write pauses within a time span that last longer than the timeout of a health poll. */
function findLongWritePauses(
  { from, to }: Stretch,
  { operations, schedule }: TrafficRecord,
  deadlineMs: number,
): readonly Stretch[] {
  return silences(operations, { ...schedule, from, to }).filter((one) => one.to - one.from > deadlineMs);
}
