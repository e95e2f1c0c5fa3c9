import type { Downtime } from '@moult/rolling-upgrade/internal';
import { listFirstStartProblems } from '../create/first-start.js';
import type { Description } from '../format/description.js';
import type { Answers } from '../format/expression.js';
import type { NodeFinder } from './addresses.js';
import {
  extractReported,
  failedConditions,
  type Reported,
  type Unmet,
  unmetRequirements,
} from './conclude.js';
import type { CallInput, DescribedMember } from './member.js';

/**
 * The state of a member that has answered every status call. Its peers are given by node name, or as reported if their address matches no
 * node.
 */
export interface MemberState extends Omit<Reported, 'leader'> {
  readonly kind: 'answered';
  readonly node: string;
  readonly leader: string | null;
  /** Present if the service has no leader. */
  readonly isLeaderless?: true;
  /** The reasons why the member is not healthy; empty if it is. */
  readonly problems: readonly string[];
  /** For each row of `healthy`, the conditions that do not hold. */
  readonly rows?: readonly (readonly string[])[];
  readonly unmet: readonly Unmet[];
  /** The failed checks of `safeToStop` and `caughtUp`. Omitted if they were not made. */
  readonly safeToStop?: readonly string[];
  readonly caughtUp?: readonly string[];
  /** For each check of `safeToUpgrade`, why it does not hold, or null. Omitted if they were not made. */
  readonly safeToUpgrade?: readonly (string | null)[];
  /** The items of `safeToStop.downtime`. Omitted if they were not listed. */
  readonly downtime?: readonly Downtime[];
  /** Present if listing them has failed. */
  readonly whyDowntimeUnknown?: string;
  /** Whether its version is finalized, or why that is unknown. Omitted if it was not checked. */
  readonly finalize?: boolean | string;
  /** For each feature of `finalize.levels` that could be read and rules out a release series, the oldest series that supports it. */
  readonly levels?: Readonly<Record<string, string>>;
  /** The value of the marker in its own data. */
  readonly marker?: string | undefined;
}

/** Derives a member's state from its answers. Rejects if a value is missing. */
export async function deriveState(
  { description, nodes }: { readonly description: Description; readonly nodes: NodeFinder },
  member: DescribedMember,
  answers: Answers,
  input: CallInput,
): Promise<MemberState> {
  const { node } = member;
  const reported = extractReported(description, answers, member.values.get('address') ?? '');
  const voters: string[] = [];
  // Resolve the voters' names one at a time, because each lookup may run a command on the instance.
  for (const voter of reported.voters)
    voters.push(nodes.findById(voter) ?? (await nodes.find(voter, member, input)) ?? member.redact(voter));
  const leader = (await nodes.find(reported.leader, member, input)) ?? null;
  const address = leader === null ? undefined : nodes.addressOf(leader);
  const values = new Map([
    ...member.values,
    ...(address === undefined ? [] : [['leader', address] as const]),
  ]);
  const rows = failedConditions(description, answers, values).map((row) =>
    row.map((one) => member.redact(one)),
  );
  const unmet = unmetRequirements(description, answers, values).map((one) => ({
    ...one,
    value: member.redact(one.value),
  }));
  const state = {
    ...reported,
    kind: 'answered',
    node,
    leader,
    voters,
    rows,
    unmet,
    ...(description.leader === undefined && ({ isLeaderless: true } as const)),
  } as const;
  const unfinished = listFirstStartProblems(answers).map((one) => member.redact(one));
  return { ...state, problems: [...unfinished, ...listProblems(state, member.redact(reported.leader))] };
}

function listProblems(
  { node, leader, isLeaderless, voters, rows = [] }: Omit<MemberState, 'problems'>,
  reportedLeader: string,
): readonly string[] {
  const noLeader =
    reportedLeader === '' ? 'it reports no leader' : `its leader ${reportedLeader} is not one of the nodes`;
  return [
    ...(rows.some((row) => row.length === 0)
      ? []
      : rows.map((row, at) => `healthy row ${String(at + 1)}: ${row.join('; ')}`)),
    ...(leader === null && isLeaderless !== true ? [noLeader] : []),
    ...(voters.includes(node)
      ? []
      : [`it is not among ${isLeaderless ? 'the members that are up' : 'its own voters'}`]),
  ];
}
