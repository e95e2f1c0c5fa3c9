import { MemberUnreadable } from '@moult/member-probe';
import { firstStartQuery } from '../create/first-start.js';
import { type Call, type Description, isPlain, type Queries } from '../format/description.js';
import { type Answers, testCondition } from '../format/expression.js';
import type { CallInput, DescribedMember } from './member.js';

/** The result of one read-only call. */
export type Reply = { readonly name: string; readonly call: Call } & (
  | { readonly value: unknown }
  | { readonly error: unknown }
);

/** A member with its replies to the plain status calls. */
export interface Respondent {
  readonly member: DescribedMember;
  readonly replies: readonly Reply[];
}

/** A shared call goes to at most this many members, which bounds the duration of an observation. */
const maxRecipients = 2;

/** Sends one read-only call. It never rejects. */
export function sendForReply(name: string, call: Call, ask: () => Promise<unknown>): Promise<Reply> {
  return ask().then(
    (value) => ({ name, call, value }),
    (error: unknown) => ({ name, call, error }),
  );
}

/** Sends a member the status calls that every member gets. */
export async function askPlain(
  { ask }: Description,
  member: DescribedMember,
  input: CallInput,
): Promise<Respondent> {
  const calls = Object.entries(member.isCreated ? { ...ask, ...firstStartQuery } : ask).filter(([, call]) =>
    isPlain(call),
  );
  return {
    member,
    replies: await Promise.all(
      calls.map(([name, call]) => sendForReply(name, call, () => member.ask(call, input))),
    ),
  };
}

/** Whether every call has succeeded. */
export function hasAnswered({ replies }: Respondent): boolean {
  return replies.every((reply) => 'value' in reply);
}

/** The variables of a member's expressions. Safety rule: it throws if any call has failed, so an unknown state is never healthy. */
export function toAnswers({ member, replies }: Respondent): Answers {
  const entries = replies.map((reply) => {
    if ('error' in reply) throw reply.error;
    return [reply.name, reply.value] as const;
  });
  return { address: member.values.get('address'), created: member.isCreated, ...Object.fromEntries(entries) };
}

/** Whether a call's `when` holds for a member. Throws if that is unknown. */
export function applies({ when }: Call, respondent: Respondent): boolean {
  const answers = toAnswers(respondent);
  const result = when === undefined || testCondition(answers, when);
  if (typeof result === 'boolean') return result;
  throw new MemberUnreadable(
    { member: respondent.member.node, question: 'when' },
    respondent.member.redact(result),
  );
}

/** Whether a call may go to a member, which is queried if the call has `when`. Rejects if that is unknown. */
export async function isRecipient(
  description: Description,
  call: Call,
  member: DescribedMember,
  input: CallInput = {},
): Promise<boolean> {
  return call.when === undefined || applies(call, await askPlain(description, member, input));
}

/** The members that are known to be up and to meet a call's `when`. */
export function listRecipients(call: Call, respondents: readonly Respondent[]): readonly DescribedMember[] {
  return respondents
    .filter((one) => hasAnswered(one) && testCondition(toAnswers(one), call.when ?? 'true') === true)
    .map(({ member }) => member);
}

/** Sends the calls of one observation that depend on the plain answers. Each shared call is sent once. */
export class FurtherCalls {
  readonly #respondents: readonly Respondent[];
  readonly #input: CallInput;
  readonly #shared = new Map<string, Promise<unknown>>();

  /** `respondents` are in the order in which they are tried for a shared call. */
  constructor(respondents: readonly Respondent[], input: CallInput) {
    this.#respondents = respondents;
    this.#input = input;
  }

  /** The replies for one member. A call whose `when` does not hold has no value. */
  ask(respondent: Respondent, queries: Queries): Promise<readonly Reply[]> {
    return Promise.all(
      Object.entries(queries).map(([name, call]) =>
        sendForReply(name, call, async () => {
          if (call.shared !== true)
            return applies(call, respondent) ? respondent.member.ask(call, this.#input) : null;
          const key = JSON.stringify(call);
          if (!this.#shared.has(key)) this.#shared.set(key, this.askAny(name, call));
          return this.#shared.get(key);
        }),
      ),
    );
  }

  /** Sends a call to a member that meets its `when`, and after a failure to another. Rejects if none answers. */
  async askAny(name: string, call: Call): Promise<unknown> {
    let failure: unknown = new Error(`no member that can answer the call ${name} is up`);
    for (const member of listRecipients(call, this.#respondents).slice(0, maxRecipients)) {
      try {
        return await member.ask(call, this.#input);
      } catch (error) {
        failure = error;
      }
    }
    throw failure;
  }
}
