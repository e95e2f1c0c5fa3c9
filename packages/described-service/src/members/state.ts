import { reasonOf, silenceOf } from '@moult/member-probe/internal';
import {
  type DataHealth,
  type Downtime,
  type MemberProblem,
  type MemberSilence,
  type MemberWork,
  quorumOf,
} from '@moult/rolling-upgrade/internal';
import type { Description } from '../format/description.js';
import { type Answers, valueAt } from '../format/expression.js';
import type { NodeFinder } from './addresses.js';
import type { Respondent } from './collect.js';
import {
  extractReported,
  failedConditions,
  type Reported,
  UnfitAnswer,
  type Unmet,
  unmetRequirements,
} from './conclude.js';
import type { CallInput } from './member.js';
import type { MissingPaths } from './missing-paths.js';
import { findNoQuorum } from './no-quorum.js';

/** An entry of a member's `voters` or `nonVoters`. */
export interface ListedPeer {
  /** Its node, or else the entry without secrets. */
  readonly name: string;
  readonly entry: string;
  /** The value of `removePeer.id`, if that has exactly one. */
  readonly id: string | undefined;
}

/**
 * The state of a member that has answered every status call. Its peers are given by node name, or as reported if their address matches no
 * node.
 */
export interface MemberState extends Omit<Reported, 'leader'> {
  readonly kind: 'answered';
  readonly node: string;
  readonly leader: string | null;
  /** Its voters and non-voters. */
  readonly peers: readonly ListedPeer[];
  /** Present if the service has no leader. */
  readonly isLeaderless?: true;
  /** The reasons why the member is not healthy; empty if it is. */
  readonly problems: readonly MemberProblem[];
  /** For each row of `healthy`, the conditions that do not hold. */
  readonly rows?: readonly (readonly string[])[];
  readonly unmet: readonly Unmet[];
  /** The failed checks of `safeToStop` and `caughtUp`. Omitted if they were not made. */
  readonly safeToStop?: readonly string[];
  readonly caughtUp?: readonly string[];
  /** For each check of `safeToUpgrade`, why it does not hold, or null. Omitted if they were not made. */
  readonly safeToUpgrade?: readonly (string | null)[];
  /** The reasons why it cannot be replaced, or why they are unknown. Omitted if it was not checked. */
  readonly removePeer?: readonly string[] | string;
  /** The items of `safeToStop.downtime`. Omitted if they were not listed. */
  readonly downtime?: readonly Downtime[];
  /** Present if listing them has failed. */
  readonly whyDowntimeUnknown?: string;
  /** Whether its version is finalized, or why that is unknown. Omitted if it was not checked. */
  readonly finalize?: boolean | string;
  /** For each feature of `finalize.levels` that could be read and rules out a release series, the oldest series that supports it. */
  readonly levels?: Readonly<Record<string, string>>;
  /** The results of the checks under `data`. Omitted if they were not made. */
  readonly data?: DataHealth;
  /** The measures under `progress`. Omitted unless a run waits for this member to catch up. */
  readonly work?: readonly MemberWork[];
  /** The value of the marker in its own data. */
  readonly marker?: string | undefined;
  /** Omitted if only its status was queried. */
  readonly missingPaths?: MissingPaths;
}

interface StateContext {
  readonly description: Description;
  readonly nodes: NodeFinder;
  readonly connection: { readonly nodes: readonly string[] };
}

/** Derives a member's state from its answers. Rejects if a value is missing. */
export async function deriveState(
  { description, nodes, connection }: StateContext,
  respondent: Respondent,
  answers: Answers,
  input: CallInput,
): Promise<MemberState> {
  const { member } = respondent;
  const { node } = member;
  const reported = extractReported(description, answers, member.values.get('address') ?? '');
  const peers: ListedPeer[] = [];
  // Resolve the peers' names one at a time, because each lookup may run a command on the instance.
  for (const entry of [...reported.voters, ...(reported.nonVoters ?? [])]) {
    const name = nodes.findById(entry) ?? (await nodes.find(entry, member, input)) ?? member.redact(entry);
    peers.push({ name, entry, id: findPeerId(description, answers, entry) });
  }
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
    ...namePeers(reported, peers),
    rows,
    unmet,
    ...(description.leader === undefined && ({ isLeaderless: true } as const)),
  } as const;
  const symptoms = listProblems(state, member.redact(reported.leader), connection.nodes.length);
  const noQuorum = symptoms.length === 0 ? [] : findNoQuorum(description, respondent.replies);
  return { ...state, problems: [...listUnitProblems(respondent), ...noQuorum, ...symptoms] };
}

function findPeerId({ removePeer }: Description, answers: Answers, peer: string): string | undefined {
  return removePeer?.id === undefined ? undefined : valueAt({ ...answers, peer }, removePeer.id);
}

function namePeers(
  { voters, nonVoters }: Reported,
  peers: readonly ListedPeer[],
): Pick<MemberState, 'nonVoters' | 'peers' | 'voters'> {
  const names = peers.map(({ name }) => name);
  return {
    peers,
    voters: names.slice(0, voters.length),
    ...(nonVoters && { nonVoters: names.slice(voters.length) }),
  };
}

/**
 * Explains why a member's state could not be derived. Safety rule: its description is not blamed while the member is restarted, is starting,
 * or awaits its `initialize`. Pure.
 */
export function explainFailure(
  description: Description,
  respondent: Respondent,
  error: unknown,
): MemberSilence {
  const { member, replies, restarts, isStarting, unfinished } = respondent;
  const problems = findNoQuorum(description, replies);
  const lacksValue = error instanceof UnfitAnswer;
  const isUnfit = lacksValue && (restarts ?? isStarting ?? unfinished) === undefined;
  const reasons = [(lacksValue ? unfinished : undefined) ?? [], member.redact(reasonOf(error))].flat();
  return {
    ...silenceOf(error),
    // A call fails in arbitrary ways if the server exits meanwhile.
    because: restarts ?? reasons.join('; '),
    ...(problems.length > 0 && { problems }),
    ...(isUnfit && { isUnfit }),
  };
}

/** Safety rule: a member is not healthy before its first start is complete, or between two crashes. */
function listUnitProblems({ unfinished, restarts, isStarting }: Respondent): readonly MemberProblem[] {
  const messages = [unfinished ?? [], restarts ?? []].flat();
  if (messages.length > 0) return messages.map((message) => ({ kind: 'unknown', message }));
  return isStarting === true ? [{ kind: 'catching-up', message: 'it is still starting' }] : [];
}

function listProblems(
  { node, leader, isLeaderless, voters, rows = [] }: Omit<MemberState, 'problems'>,
  reportedLeader: string,
  nodeCount: number,
): readonly MemberProblem[] {
  const problems: MemberProblem[] = rows.some((row) => row.length === 0)
    ? []
    : rows.map((row, at) => ({
        kind: 'unknown',
        message: `healthy row ${String(at + 1)}: ${row.join('; ')}`,
      }));
  if (leader === null && isLeaderless !== true)
    problems.push(
      reportedLeader === ''
        ? { kind: 'no-quorum', message: 'it reports no leader' }
        : { kind: 'unknown', message: `its leader ${reportedLeader} is not one of the nodes` },
    );
  if (voters.includes(node)) return problems;
  if (isLeaderless !== true)
    return [...problems, { kind: 'unknown', message: 'it is not among its own voters' }];
  const kind = voters.length < quorumOf(nodeCount) ? 'no-quorum' : 'unknown';
  return [...problems, { kind, message: 'it is not among the members that are up' }];
}
