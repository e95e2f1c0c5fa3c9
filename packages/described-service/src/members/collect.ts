import { type Call, type Description, isPlain, type Queries, type Section } from '../format/description.js';
import { type Answers, testCondition } from '../format/expression.js';
import { UnfitAnswer } from './conclude.js';
import type { CallInput, DescribedMember } from './member.js';
import { buildUnitCall, parseUnitState, unitCallName, type UnitState } from './unit-state.js';

/** The result of one read-only call. */
export type Reply = { readonly name: string; readonly call: Call } & (
  | { readonly value: unknown }
  | { readonly error: unknown }
);

/** A member with its replies to the plain status calls. */
export interface Respondent extends UnitState {
  readonly member: DescribedMember;
  readonly replies: readonly Reply[];
  /** Set if the description's `starting` holds. */
  readonly isStarting?: true;
}

/** All replies for one member. */
export interface Collected extends Respondent {
  readonly bySection: readonly (readonly [Section, readonly Reply[]])[];
  readonly marker: Reply | undefined;
}

/** Sends one read-only call. It never rejects. */
export function sendForReply(name: string, call: Call, ask: () => Promise<unknown>): Promise<Reply> {
  return ask().then(
    (value) => ({ name, call, value }),
    (error: unknown) => ({ name, call, error }),
  );
}

/** Sends a member the status calls that every member gets. */
export async function askPlain(
  description: Description,
  member: DescribedMember,
  input: CallInput,
): Promise<Respondent> {
  const send = (name: string, call: Call): Promise<Reply> =>
    sendForReply(name, call, () => member.ask(call, input));
  const unitCall = buildUnitCall(description, member);
  const [own, unit] = await Promise.all([
    Promise.all(
      Object.entries(description.ask).flatMap(([name, call]) => (isPlain(call) ? [send(name, call)] : [])),
    ),
    unitCall && send(unitCallName, unitCall),
  ]);
  const { starting = 'false' } = description;
  // Safety rule: a created member is not healthy while it is unknown whether its first start is complete.
  const replies = member.isCreated && unit !== undefined && 'error' in unit ? [...own, unit] : own;
  const respondent = {
    member,
    replies,
    ...(unit !== undefined && 'value' in unit && parseUnitState(member.redact(String(unit.value)))),
  };
  const isStarting = hasAnswered(respondent) && testCondition(toAnswers(respondent), starting) === true;
  return { ...respondent, ...(isStarting && { isStarting }) };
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
  throw new UnfitAnswer(respondent.member.redact(`when: ${String(when)} has no value: ${result}`));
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

/** Whether a member has answered, and is neither starting nor being restarted again and again. */
export function isSteady(respondent: Respondent): boolean {
  return hasAnswered(respondent) && respondent.isStarting !== true && respondent.restarts === undefined;
}

/** The members that are known to be up and to meet a call's `when`. One that keeps crashing is listed only if no other is. */
export function listRecipients(call: Call, respondents: readonly Respondent[]): readonly DescribedMember[] {
  const fitting = respondents.filter(
    (one) =>
      hasAnswered(one) &&
      one.isStarting !== true &&
      testCondition(toAnswers(one), call.when ?? 'true') === true,
  );
  return (fitting.some(isSteady) ? fitting.filter(isSteady) : fitting).map(({ member }) => member);
}

/** Sends the calls of one observation that depend on the plain answers. Equal calls are sent once. */
export class FurtherCalls {
  readonly #respondents: readonly Respondent[];
  readonly #input: CallInput;
  readonly #sent = new Map<string, Promise<unknown>>();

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
          const isShared = call.shared === true;
          if (!isShared && !applies(call, respondent)) return null;
          const { member } = respondent;
          const key = JSON.stringify([call, isShared ? null : member.node]);
          if (!this.#sent.has(key))
            this.#sent.set(key, isShared ? this.askAny(name, call) : member.ask(call, this.#input));
          return this.#sent.get(key);
        }),
      ),
    );
  }

  /**
   * Sends a call to a member that meets its `when`. A second one gets it after a failure, or after half of the deadline, so that a member
   * that hangs does not make all others unknown. Rejects if neither answers.
   */
  async askAny(name: string, call: Call): Promise<unknown> {
    const [first, second] = listRecipients(call, this.#respondents);
    if (first === undefined) throw new Error(`no member that can answer the call ${name} is up`);
    const asking = first.ask(call, this.#input);
    if (second === undefined) return asking;
    const { promise: isAnswered, resolve } = Promise.withResolvers<boolean>();
    const timer = setTimeout(() => resolve(false), (this.#input.deadlineMs ?? 0) / 2);
    asking.then(
      () => resolve(true),
      () => resolve(false),
    );
    if (await isAnswered.finally(() => clearTimeout(timer))) return asking;
    const askingSecond = second.ask(call, this.#input);
    return Promise.any([asking, askingSecond]).catch(() => askingSecond);
  }
}
