import { silences } from '@moult/history-checker';
import type { Check, QuorumSeen, Stretch } from '@moult/report';
import { type Entry, type Plan, quorumOf } from '@moult/rolling-upgrade';
import { seconds } from '../host/waits.js';
import { voterCounts } from '../traffic/quorum-summary.js';
import { defaultSampling } from '../traffic/sampler.js';
import type { TrafficRecord } from '../traffic/traffic.js';
import { downTimes, overBudget, type SpeedRules, type Timed } from './speed.js';

const name = 'the quorum held throughout';

/** What the quorum is judged from. */
export interface QuorumParts {
  readonly quorum: QuorumSeen;
  readonly plan: Plan;
  readonly runs: readonly (readonly Entry[])[];
  readonly record: TrafficRecord;
}

/**
 * Whether there was a quorum all the time. Below it by an act of ours is a failure whatever the host did: two nodes down by our steps,
 * or one taken down while another was out. A voter that went silent by itself may be a voter that was not let run: it is given a second
 * to answer, so without a quorum clients must have gone without a write for longer than that, waiting for the host not counted. Pure.
 */
export function quorumCheck({ quorum, plan, runs, record }: QuorumParts, rules: SpeedRules): Check {
  const { members, fewestVoters, samples, nodes } = quorum;
  const needed = quorumOf(members);
  const count = (voters: number): string => `${voters} of ${members} voters`;
  const isBelow = ({ voters }: { readonly voters: number }): boolean => voters < needed;
  // First, because a node that our steps have down may vote already.
  const ours = voterCounts(oursAmong(nodes, runs, plan.settings.freshMs), members, quorum).find(isBelow);
  if (ours !== undefined) {
    const evidence = `${count(ours.voters)} for ${seconds(ours.to - ours.from)} caused by the upgrade, ${needed} needed`;
    return { name, held: 'no', evidence };
  }
  if (fewestVoters.voters >= needed) {
    const evidence = `never fewer than ${count(fewestVoters.voters)}, ${needed} needed, in ${samples} samples`;
    return { name, held: 'yes', evidence };
  }
  const lost = quorum.voters.filter(isBelow);
  const silent = lost.flatMap((one) => unanswered(one, record).map((stretch) => ({ ...one, ...stretch })));
  const [first, ...rest] = silent.map(({ from, to, voters }): Timed => {
    const says = `${count(voters)} answered, ${needed} needed, and no write was acknowledged for ${seconds(to - from)}; no step had the others down`;
    return { from, to, says };
  });
  if (first === undefined) {
    const [short, longest] = [fewestVoters.to - fewestVoters.from, defaultSampling.deadlineMs].map(seconds);
    const evidence = `${count(fewestVoters.voters)} answered for ${short}, in which clients went without a write for no longer than ${longest}`;
    return { name, held: 'yes', evidence };
  }
  return overBudget([first, ...rest], defaultSampling.deadlineMs, { name, what: 'the voters', rules });
}

/** The absences that the run answers for: of a node that its steps had down, and of one that was out when it took another down. */
function oursAmong(
  nodes: QuorumSeen['nodes'],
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

/** The times within a stretch in which clients went without a write for longer than a voter is given to answer. */
function unanswered({ from, to }: Stretch, { operations, schedule }: TrafficRecord): readonly Stretch[] {
  return silences(operations, { ...schedule, from, to }).filter(
    (one) => one.to - one.from > defaultSampling.deadlineMs,
  );
}
