import { MemberUnreadable, reasonOf } from '@moult/member-probe';
import type { Description } from '../format/description.js';
import { valueAt } from '../format/path.js';
import type { NodeFinder } from './addresses.js';
import {
  type Answers,
  failedConditions,
  type Reported,
  reportedIn,
  type Unmet,
  unmetRequirements,
} from './conclude.js';
import { type CallInput, callText, type DescribedMember } from './member.js';

/**
 * The state of a member that has answered every status call. Its peers are given by node name, or as reported if their address matches no
 * node.
 */
export interface MemberState extends Omit<Reported, 'leader'> {
  readonly kind: 'answered';
  readonly node: string;
  readonly leader: string | null;
  /** The reasons why the member is not healthy; empty if it is. */
  readonly problems: readonly string[];
  readonly unmet: readonly Unmet[];
}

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
  readonly nodes: NodeFinder;
  readonly trace?: ((trace: MemberTrace) => void) | undefined;
}

/**
 * Sends a member all status calls (`ask` in the YAML description). Safety rule: it rejects if any call fails or a value is missing, so an
 * unknown state is never healthy.
 */
export async function queryMember(
  context: QueryContext,
  member: DescribedMember,
  input: CallInput,
): Promise<MemberState> {
  const { ask, marker } = context.description;
  const isTraced = context.trace !== undefined && marker !== undefined;
  const results = await Promise.all(
    Object.entries({ ...ask, ...(isTraced && { 'marker.read': marker.read }) }).map(async ([name, call]) => ({
      name,
      call: callText(call),
      ...(await member.ask(call, input).then(
        (value) => ({ value }),
        (error: unknown) => ({ error }),
      )),
    })),
  );
  const trace = (state: MemberTrace['state']): void => {
    if (context.trace === undefined) return;
    const calls = results.map(({ name, call, ...result }) => ({
      name,
      call,
      answer:
        'error' in result ? `failed: ${reasonOf(result.error)}` : member.redact(JSON.stringify(result.value)),
    }));
    context.trace({ node: member.node, calls, state });
  };
  try {
    // A failed read of the marker key is not an error, because the key may not exist yet. It appears only in the trace.
    const answers = results
      .filter(({ name }) => Object.hasOwn(ask, name))
      .map((result) => {
        if ('error' in result) throw result.error;
        return [result.name, result.value] as const;
      });
    const state = await stateOf(context, member, Object.fromEntries(answers), input);
    trace(state);
    return state;
  } catch (error) {
    trace(reasonOf(error));
    throw error;
  }
}

async function stateOf(
  { description, nodes }: QueryContext,
  member: DescribedMember,
  answers: Answers,
  input: CallInput,
): Promise<MemberState> {
  const { node } = member;
  const reported = reportedIn(description, answers, member.values.get('address') ?? '');
  if (typeof reported === 'string') throw new MemberUnreadable({ member: node, question: 'ask' }, reported);
  const voters: string[] = [];
  // Resolve the voters' names one at a time, because each lookup may run a command on the instance.
  for (const voter of reported.voters)
    voters.push((await nodes.find(voter, member, input)) ?? member.redact(voter));
  const leader = (await nodes.find(reported.leader, member, input)) ?? null;
  const address = leader === null ? undefined : nodes.addressOf(leader);
  const values = new Map([
    ...member.values,
    ...(address === undefined ? [] : [['leader', address] as const]),
  ]);
  const rows = failedConditions(description, answers, values);
  const problems = [
    ...(rows.some((row) => row.length === 0)
      ? []
      : rows.map((row, at) => `healthy row ${String(at + 1)}: ${row.join('; ')}`)),
    ...(leader === null ? [noLeader(reported.leader)] : []),
    ...(voters.includes(node) ? [] : ['it is not among its own voters']),
  ];
  const unmet = unmetRequirements(description, answers, values).map((one) => ({
    ...one,
    value: member.redact(one.value),
  }));
  return {
    ...reported,
    kind: 'answered',
    node,
    leader,
    voters,
    problems: problems.map((one) => member.redact(one)),
    unmet,
  };
}

function noLeader(reported: string): string {
  return reported === '' ? 'it reports no leader' : `its leader ${reported} is not one of the nodes`;
}

/**
 * Reads the test key that Moult writes during a run (`marker`) from a member's local data. Undefined if the YAML description defines none
 * or the read fails.
 */
export async function readMarker(
  { marker }: Description,
  member: DescribedMember,
  input: CallInput,
): Promise<string | undefined> {
  if (marker === undefined) return undefined;
  const { value } = marker.read;
  const answer = await member.ask(marker.read, input).catch(() => undefined);
  return valueAt({ answer }, value === undefined ? 'answer' : `answer.${value}`);
}
