import { memberDeadlineMs, reasonOf, silenceOf } from '@moult/member-probe/internal';
import { type MemberSilence, type ObservationFocus, quorumOf } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { type Call, type Description, isPlain, type Section, sections } from '../format/description.js';
import { valueAt } from '../format/expression.js';
import { isPath } from '../format/path.js';
import { queryMsOf } from '../rules.js';
import type { NodeFinder } from './addresses.js';
import { askPeers, type Peer } from './ask-peer.js';
import {
  askPlain,
  type Collected,
  FurtherCalls,
  hasAnswered,
  isSteady,
  listRecipients,
  type Reply,
  type Respondent,
  toAnswers,
  sendForReply,
} from './collect.js';
import { addVersion } from './conclude.js';
import { awaitRespondents } from './await-respondents.js';
import { checkDirectories } from './directories.js';
import { type CallInput, callText, DescribedMember } from './member.js';
import { listMissingPaths } from './missing-paths.js';
import { needsMajority } from './no-quorum.js';
import { measureProgress } from './progress.js';
import { judgeSection } from './sections.js';
import { deriveState, explainFailure, type MemberState } from './state.js';

/** One query of a member, for `moult service check`. It contains no secret. */
export interface MemberTrace {
  readonly node: string;
  /** `answer` is JSON, or the reason for a failure. */
  readonly calls: readonly { readonly name: string; readonly call: string; readonly answer: string }[];
  /** The member's state, or why it is unknown. */
  readonly state: MemberState | string;
}

/** The inputs of a query that are the same for all members. */
export interface QueryContext {
  readonly description: Description;
  readonly connection: ClusterConnection;
  readonly nodes: NodeFinder;
  readonly trace?: ((trace: MemberTrace) => void) | undefined;
  /** Whether the checks of `removePeer` are made, which most commands do not need. */
  readonly checksRemoval?: boolean;
  /** Resolves with whether EC2 and the instances show that most members are down. Omit if they are not queried. */
  readonly isMajorityDown?: Promise<boolean> | undefined;
}

/** A member whose state is unknown. */
export type Unknown = MemberSilence & { readonly node: string };

/** The focus of a query that needs only the members' status. */
export const statusOnly: ObservationFocus = { stopping: [], returning: [] };

/** A member's state, and its replies to the plain calls if its instance was reached. */
interface Queried {
  readonly respondent?: Respondent;
  readonly state: MemberState | Unknown;
}

/** The deadline of one status call. */
export function queryLimits({
  description,
  connection,
}: Pick<QueryContext, 'connection' | 'description'>): CallInput & { readonly deadlineMs: number } {
  return { deadlineMs: memberDeadlineMs(connection, queryMsOf(description)) };
}

/** Sends the plain status calls to a node's member. */
export function reachMember(context: QueryContext, node: string): Promise<Respondent | Unknown> {
  const { description, connection } = context;
  return DescribedMember.open(description, connection, node).then(
    (member) => askPlain(description, member, queryLimits(context)),
    (error: unknown) => ({ ...silenceOf(error), node }),
  );
}

/** Queries the members of these nodes. Without a focus, every check of the description is made for each. */
export async function queryMembers(
  context: QueryContext,
  nodes: readonly string[],
  focus?: ObservationFocus,
): Promise<readonly (MemberState | Unknown)[]> {
  const queried = await queryEach(context, nodes, focus);
  const checklist = context.description.safeToStop?.fromPeer;
  const isCrashing = ({ respondent, state }: Queried): boolean =>
    respondent?.restarts !== undefined && (focus?.stopping.includes(state.node) ?? true);
  const [first, ...others] = queried.filter(isHealthy);
  if (checklist === undefined || first === undefined || !queried.some(isCrashing))
    return queried.map(({ state }) => state);
  const blockers = await askPeers(checklist, [first, ...others], queryLimits(context));
  return queried.map((one) => {
    if (!isCrashing(one)) return one.state;
    const { state } = one;
    return state.kind === 'silent'
      ? { ...state, stopBlockers: blockers }
      : { ...state, safeToStop: blockers };
  });
}

/** The members that a call about the whole cluster may go to: the healthy ones that meet its `when`, or else any others that do. */
export async function findRecipients(
  context: QueryContext,
  call: Call,
  nodes: readonly string[],
): Promise<readonly Respondent[]> {
  const queried = await queryEach({ ...context, trace: undefined }, nodes, statusOnly);
  const healthy = queried.filter(isHealthy).map(({ respondent }) => respondent);
  if (listRecipients(call, healthy).length > 0) return healthy;
  return queried.flatMap(({ respondent }) => respondent ?? []);
}

function isHealthy(queried: Queried): queried is Peer {
  return queried.state.kind === 'answered' && queried.state.problems.length === 0;
}

async function queryEach(
  context: QueryContext,
  nodes: readonly string[],
  focus: ObservationFocus | undefined,
): Promise<readonly Queried[]> {
  const reaching = nodes.map((node) => reachMember(context, node));
  const early = await awaitRespondents(context.description, reaching, queryLimits(context).deadlineMs / 2);
  // A member that is stopping or starting has the least reliable view of the cluster, so it gets a shared call last.
  const busy = [...(focus?.stopping ?? []), ...(focus?.returning ?? [])];
  const rank = ({ member }: Respondent): number => Number(busy.includes(member.node));
  const respondents = early.toSorted((a, b) => rank(a) - rank(b));
  // Without a quorum, a call about the whole cluster would only run into its deadline.
  const isQuorumLost = await hasLostQuorum(context, respondents);
  const further = new FurtherCalls(isQuorumLost ? [] : respondents, queryLimits(context));
  const scope = isQuorumLost ? statusOnly : focus;
  const collected = await Promise.all(
    reaching.map((plain) =>
      plain.then(async (one) => ('member' in one ? collect(context, one, further, scope) : one)),
    ),
  );
  return Promise.all(
    collected.map(async (one, at) => {
      const plain = await reaching[at];
      const state = 'member' in one ? await concludeWithProgress(context, one, further, focus) : one;
      return { state, ...(plain !== undefined && 'member' in plain && { respondent: plain }) };
    }),
  );
}

/** It waits for the cloud's answer only if too few members have given theirs. */
async function hasLostQuorum(
  { description, connection, isMajorityDown }: QueryContext,
  respondents: readonly Respondent[],
): Promise<boolean> {
  if (!needsMajority(description, connection.adopted === undefined)) return false;
  if (respondents.filter(isSteady).length >= quorumOf(connection.nodes.length)) return false;
  return (await isMajorityDown) === true;
}

/** Queries one member's status. Rejects if it is unknown. */
export async function queryMember(
  context: QueryContext,
  member: DescribedMember,
  input: CallInput,
): Promise<MemberState> {
  const respondent = await askPlain(context.description, member, input);
  const collected = await collect(context, respondent, new FurtherCalls([respondent], input), statusOnly);
  return deriveState(context, collected, addVersion(context.description, toAnswers(collected)), input);
}

async function collect(
  context: QueryContext,
  respondent: Respondent,
  further: FurtherCalls,
  focus: ObservationFocus | undefined,
): Promise<Collected> {
  if (!hasAnswered(respondent)) return { ...respondent, bySection: [], marker: undefined };
  const { description } = context;
  const { member } = respondent;
  const isWanted = (section: Section): boolean =>
    canAnswer(description, respondent, section) &&
    (section === 'removePeer' ? context.checksRemoval === true : isInFocus(focus, section, member.node));
  const read = isWanted('caughtUp') || isWanted('safeToStop') ? description.marker?.read : undefined;
  const [more, marker, ...bySection] = await Promise.all([
    further.ask(
      respondent,
      Object.fromEntries(Object.entries(description.ask).filter(([, call]) => !isPlain(call))),
    ),
    read && sendForReply('marker.read', read, () => member.ask(read, queryLimits(context))),
    ...sections
      .filter((section) => section in description && isWanted(section))
      .map(
        async (section) => [section, await further.ask(respondent, description[section]?.ask ?? {})] as const,
      ),
  ]);
  const collected = { ...respondent, replies: [...respondent.replies, ...more], bySection, marker };
  if (description.leader === undefined && description.member !== undefined && hasAnswered(collected))
    context.nodes.noteId(member.node, valueAt(toAnswers(collected), description.member) ?? '');
  return collected;
}

function isInFocus(focus: ObservationFocus | undefined, section: Section, node: string): boolean {
  return (
    focus === undefined ||
    (section === 'caughtUp' && focus.returning.includes(node)) ||
    (section === 'safeToStop' && focus.stopping.includes(node))
  );
}

/** A member that is starting or keeps crashing would leave the calls about its data unanswered. A check that is not made does not hold. */
function canAnswer(
  { safeToStop }: Description,
  { isStarting, restarts }: Respondent,
  section: Section,
): boolean {
  if (section === 'safeToStop')
    return isStarting !== true && (restarts === undefined || safeToStop?.fromPeer === undefined);
  return !['caughtUp', 'data'].includes(section) || (isStarting !== true && restarts === undefined);
}

async function concludeWithProgress(
  context: QueryContext,
  collected: Collected,
  further: FurtherCalls,
  focus: ObservationFocus | undefined,
): Promise<MemberState | Unknown> {
  const state = await conclude(context, collected, focus);
  if (state.kind === 'silent' || focus?.returning.includes(state.node) !== true) return state;
  return { ...state, work: await measureProgress(context.description, collected, state, further) };
}

async function conclude(
  context: QueryContext,
  collected: Collected,
  focus: ObservationFocus | undefined,
): Promise<MemberState | Unknown> {
  const { description, trace } = context;
  const { member, replies, bySection, marker } = collected;
  const { node } = member;
  let state: MemberState | Unknown;
  try {
    const answers = addVersion(description, toAnswers(collected));
    const derived = await deriveState(context, collected, answers, queryLimits(context));
    const misplaced =
      focus === undefined ? await checkDirectories(description, member, answers, queryLimits(context)) : [];
    state = { ...derived, unmet: [...derived.unmet, ...misplaced], marker: readMarker(description, marker) };
    for (const [section, own] of bySection)
      state = { ...state, ...judgeSection(description, section, { member, replies: [...replies, ...own] }) };
    state = { ...state, missingPaths: listMissingPaths(description, collected, state) };
  } catch (error) {
    state = { ...explainFailure(description, collected, error), node };
  }
  trace?.({
    node,
    calls: [...replies, ...bySection.flatMap(([, own]) => own), ...(marker ? [marker] : [])].map((reply) => ({
      name: reply.name,
      call: callText(reply.call),
      answer:
        'error' in reply ? `failed: ${reasonOf(reply.error)}` : member.redact(JSON.stringify(reply.value)),
    })),
    state: state.kind === 'silent' ? state.because : state,
  });
  return state;
}

/** A failed read is no error, because the marker may not exist yet. */
function readMarker({ marker }: Description, reply: Reply | undefined): string | undefined {
  if (reply === undefined || 'error' in reply) return undefined;
  const { value = 'answer' } = marker?.read ?? {};
  const answers = { answer: reply.value };
  // A path may begin inside the answer, or with the variable `answer` as an expression does.
  const inner =
    marker?.read?.value !== undefined && isPath(value) ? valueAt(answers, `answer.${value}`) : undefined;
  return inner ?? valueAt(answers, value);
}
