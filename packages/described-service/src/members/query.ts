import { memberDeadlineMs, reasonOf, type Silence, silenceOf } from '@moult/member-probe/internal';
import type { ObservationFocus } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { type Description, isPlain, type Section, sections } from '../format/description.js';
import { valueAt } from '../format/expression.js';
import { isPath } from '../format/path.js';
import { queryMsOf } from '../rules.js';
import type { NodeFinder } from './addresses.js';
import {
  askPlain,
  FurtherCalls,
  hasAnswered,
  type Reply,
  type Respondent,
  toAnswers,
  sendForReply,
} from './collect.js';
import { addVersion } from './conclude.js';
import { checkDirectories } from './directories.js';
import { type CallInput, callText, DescribedMember } from './member.js';
import { judgeSection } from './sections.js';
import { deriveState, type MemberState } from './state.js';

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
}

/** A member whose state is unknown. */
export type Unknown = Silence & { readonly node: string };

/** The focus of a query that needs only the members' status. */
export const statusOnly: ObservationFocus = { stopping: [], returning: [] };

/** All replies for one member. */
interface Collected extends Respondent {
  readonly bySection: readonly (readonly [Section, readonly Reply[]])[];
  readonly marker: Reply | undefined;
}

/** The deadline of one status call. */
export function queryLimits({
  description,
  connection,
}: QueryContext): CallInput & { readonly deadlineMs: number } {
  return { deadlineMs: memberDeadlineMs(connection, queryMsOf(description)) };
}

/** Sends the plain status calls to the members of these nodes. */
export function reachMembers(
  context: QueryContext,
  nodes: readonly string[],
): Promise<readonly (Respondent | Unknown)[]> {
  const { description, connection } = context;
  return Promise.all(
    nodes.map((node) =>
      DescribedMember.open(description, connection, node).then(
        (member) => askPlain(description, member, queryLimits(context)),
        (error: unknown) => ({ ...silenceOf(error), node }),
      ),
    ),
  );
}

/** Queries the members of these nodes. Without a focus, every check of the description is made for each. */
export async function queryMembers(
  context: QueryContext,
  nodes: readonly string[],
  focus?: ObservationFocus,
): Promise<readonly (MemberState | Unknown)[]> {
  const reached = await reachMembers(context, nodes);
  // A member that is stopping or starting has the least reliable view of the cluster, so it gets a shared call last.
  const busy = [...(focus?.stopping ?? []), ...(focus?.returning ?? [])];
  const rank = ({ member }: Respondent): number => Number(busy.includes(member.node));
  const respondents = reached.filter((one) => 'member' in one).sort((a, b) => rank(a) - rank(b));
  const further = new FurtherCalls(respondents, queryLimits(context));
  const collected = await Promise.all(
    reached.map(async (one) => ('member' in one ? collect(context, one, further, focus) : one)),
  );
  return Promise.all(collected.map(async (one) => ('member' in one ? conclude(context, one, focus) : one)));
}

/** Queries one member's status. Rejects if it is unknown. */
export async function queryMember(
  context: QueryContext,
  member: DescribedMember,
  input: CallInput,
): Promise<MemberState> {
  const respondent = await askPlain(context.description, member, input);
  const collected = await collect(context, respondent, new FurtherCalls([respondent], input), statusOnly);
  return deriveState(context, member, addVersion(context.description, toAnswers(collected)), input);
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
    focus === undefined ||
    (section === 'caughtUp' && focus.returning.includes(member.node)) ||
    (section === 'safeToStop' && focus.stopping.includes(member.node));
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
  const collected = { member, replies: [...respondent.replies, ...more], bySection, marker };
  if (description.leader === undefined && description.member !== undefined && hasAnswered(collected))
    context.nodes.noteId(member.node, valueAt(toAnswers(collected), description.member) ?? '');
  return collected;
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
    const derived = await deriveState(context, member, answers, queryLimits(context));
    const misplaced =
      focus === undefined ? await checkDirectories(description, member, answers, queryLimits(context)) : [];
    state = { ...derived, unmet: [...derived.unmet, ...misplaced], marker: readMarker(description, marker) };
    for (const [section, own] of bySection)
      state = { ...state, ...judgeSection(description, section, { member, replies: [...replies, ...own] }) };
  } catch (error) {
    state = { ...silenceOf(error), because: member.redact(reasonOf(error)), node };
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
