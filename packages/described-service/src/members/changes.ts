import { setTimeout as sleep } from 'node:timers/promises';
import { MemberUnreadable } from '@moult/member-probe';
import { leaseEnded, reasonOf } from '@moult/member-probe/internal';
import { done } from '@moult/rolling-upgrade';
import type { Call as Lease, EffectOf, Outcome } from '@moult/rolling-upgrade/internal';
import { type Call, type Change, changePoints, type Scalar } from '../format/description.js';
import { select } from '../format/expression.js';
import { timeoutMsOf } from '../rules.js';
import { isRejected } from './answer.js';
import { applies, listRecipients } from './collect.js';
import type { CallInput, DescribedMember } from './member.js';
import { findRecipients, type QueryContext, reachMember } from './query.js';

/** How long a caller waits for a request (ms). It then continues in the background, so that the lease can be renewed. */
const waitMs = 10_000;

/** The size limit of a saved value, which is journaled. */
const maxSavedLength = 1_024;

/** One request, and how to choose its recipient. */
interface Request {
  /** Identifies the request across repeated calls. */
  readonly key: string;
  readonly change: Change;
  /** The node that the request is about. Without one, it goes to any member. */
  readonly node?: string | undefined;
  /** Replaces the usual time for which the caller waits (ms). */
  readonly waitMs?: number;
  readonly send: (member: DescribedMember, input: CallInput) => Promise<Outcome>;
}

interface Underway {
  readonly key: string;
  readonly endsAt: number;
  attempts: number;
  attempt: Promise<Outcome> | null;
}

/** Sends the requests that change a service: one at a time, each until it succeeds or its timeout is over. */
export class ChangeSender {
  readonly #context: QueryContext;
  #underway: Underway | null = null;

  constructor(context: QueryContext) {
    this.#context = context;
  }

  /** Sends one request of a call around a run or a node's restart. */
  async sendCall(effect: EffectOf<'service-call'>, lease: Lease): Promise<Outcome> {
    const { name, act, node } = effect;
    const { description } = this.#context;
    const change = new Map(changePoints.flatMap(([key]) => Object.entries(description[key] ?? {}))).get(name);
    const call = act === 'send' ? change : change?.[act];
    if (change === undefined || call === undefined)
      return {
        kind: 'refused',
        because: `the description no longer says how to ${act} ${name}; add it again`,
      };
    const saved = JSON.parse(effect.saved ?? 'null') as Scalar | null;
    const send: Request['send'] = async (member, input) => {
      if (act === 'save' && change.save !== undefined) return saveValue(name, change.save, member, input);
      await member.send(call, { ...input, saved, values: { ...input.values, saved: String(saved ?? '') } });
      return done({ says: `${name} is ${act === 'undo' ? 'undone' : 'done'}` });
    };
    const outcome = await this.send(
      { key: `${lease.token} ${JSON.stringify([name, act, node])}`, change, node, send },
      lease,
    );
    if (outcome.kind === 'refused' && change.optional === true)
      return done({
        skipped: 'yes',
        says: `warning: the optional call ${name} has failed: ${outcome.because}`,
      });
    return outcome.kind === 'done' ? outcome : { ...outcome, because: `${act} ${name}: ${outcome.because}` };
  }

  /** Starts a request, or waits for its running attempt. */
  async send(request: Request, lease: Lease): Promise<Outcome> {
    const { now } = this.#context.connection;
    if (this.#underway?.key !== request.key) {
      // Safety rule: an undo must not overtake the request that it reverts.
      if ((await awaitBriefly(this.#underway?.attempt)) === 'running')
        return { kind: 'again', because: 'an earlier call is still running' };
      this.#underway = {
        key: request.key,
        endsAt: now() + timeoutMsOf(request.change),
        attempts: 0,
        attempt: null,
      };
    }
    const underway = this.#underway;
    underway.attempt ??= this.#attempt(request, underway, lease).catch(toOutcome);
    const outcome = await awaitBriefly(underway.attempt, request.waitMs);
    if (outcome === 'running') return { kind: 'again', because: 'it is still running' };
    underway.attempt = null;
    underway.attempts += 1;
    if (outcome.kind === 'unknown' && now() < underway.endsAt) return outcome;
    this.#underway = null;
    if (outcome.kind !== 'unknown') return outcome;
    return { kind: 'refused', because: `it has not succeeded within its timeout: ${outcome.because}` };
  }

  async #attempt(
    { change, node, send }: Request,
    { attempts, endsAt }: Underway,
    { notAfter }: Lease,
  ): Promise<Outcome> {
    const { connection, nodes } = this.#context;
    const member =
      node === undefined || change.shared === true
        ? await this.#chooseAny(change, node, attempts)
        : await this.#reach(change, node);
    if (member === null) return done({ saved: 'null' });
    const address = nodes.addressOf(node ?? member.node) ?? '';
    const beforeSend = (): void => {
      if (connection.now() >= notAfter) throw leaseEnded;
    };
    // The last attempt gets a little time, so that its error names the cause.
    const deadlineMs = Math.max(endsAt - connection.now(), Math.min(waitMs, timeoutMsOf(change)));
    return send(member, { deadlineMs, beforeSend, values: { address }, isExclusive: true });
  }

  /** The node's own member, or null if the call does not apply to it. */
  async #reach(change: Change, node: string): Promise<DescribedMember | null> {
    const own = await reachMember(this.#context, node);
    if (!('member' in own)) throw new Error(own.because);
    return change.when === undefined || applies(change, own) ? own.member : null;
  }

  /** Each attempt takes the next healthy member, and the node's own one last. */
  async #chooseAny(change: Change, node: string | undefined, attempts: number): Promise<DescribedMember> {
    const names = this.#context.connection.nodes.toSorted((a, b) => Number(a === node) - Number(b === node));
    const members = listRecipients(change, await findRecipients(this.#context, change, names));
    const member = members[attempts % members.length];
    if (member === undefined) throw new Error('no member that can receive it is up');
    return member;
  }
}

async function awaitBriefly<Result>(
  work: Promise<Result> | Result,
  limitMs = waitMs,
): Promise<Result | 'running'> {
  const timer = new AbortController();
  return Promise.race([work, sleep(limitMs, 'running' as const, { signal: timer.signal })]).finally(() =>
    timer.abort(),
  );
}

/** A failed command or a server error may have had an effect, so only a rejected request counts as refused. */
function toOutcome(error: unknown): Outcome {
  if (error === leaseEnded) return { kind: 'again', because: leaseEnded.message };
  return { kind: isRejected(error) ? 'refused' : 'unknown', because: reasonOf(error) };
}

/** Safety rule: a missing value is an error and not `null`, because the undo would otherwise erase the setting. */
async function saveValue(
  name: string,
  save: Call & { readonly value: string },
  member: DescribedMember,
  input: CallInput,
): Promise<Outcome> {
  const [value, second] = select({ answer: await member.ask(save, input) }, save.value);
  const isScalar = value === null || ['string', 'number', 'bigint', 'boolean'].includes(typeof value);
  if (!isScalar || second !== undefined)
    throw new MemberUnreadable({ member: member.node, question: save.value }, 'it has no single value');
  const saved = typeof value === 'bigint' ? String(value) : JSON.stringify(value);
  if (saved.length > maxSavedLength || member.redact(saved) !== saved)
    return {
      kind: 'refused',
      because: 'the value cannot be journaled, because it has a secret or more than 1 KiB',
    };
  return done({ saved, says: `${name} was ${saved}` });
}
