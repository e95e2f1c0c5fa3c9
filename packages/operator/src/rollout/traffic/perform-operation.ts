import type { Operation } from '@moult/history-checker/internal';
import type { Answer, Found, KvTarget } from '@moult/service';
import type { TrafficClock } from './clock.js';
import type { Slot } from './slots.js';
import { runWithDeadline } from './within.js';

/** A client's last read, on which its next compare-and-set is based. */
export interface LastRead {
  readonly key: string;
  readonly found: Found;
}

/** The clock, deadline and client state for performing an operation. */
export interface OperationContext {
  readonly clock: TrafficClock;
  readonly deadlineMs: number;
  /** The last read of each client. */
  readonly found: Map<string, LastRead>;
}

interface OperationRequest {
  readonly client: string;
  readonly due: number;
  readonly start: number;
}

/** Performs an operation on one member, and returns its history entry. `due` is its scheduled time. */
export async function performOperation(
  slot: Slot,
  target: KvTarget,
  due: number,
  context: OperationContext,
): Promise<Operation> {
  // A timer may fire slightly early, but an operation must not start before its due time.
  const start = Math.max(due, context.clock.now());
  const asked = { client: `${slot.client.name}@${target.member}`, due, start };
  if (slot.kind === 'read') return await read(slot, target, asked, context);
  const seen = slot.kind === 'compare-and-set' ? context.found.get(slot.client.name) : undefined;
  // A client without an earlier read has nothing to compare with, so it does a plain write.
  if (seen === undefined) return await write(slot, target, asked, context);
  // Use each read only once, because a second compare-and-set on it would always be refused.
  context.found.delete(slot.client.name);
  const { value } = slot;
  const answer = await ask(context, (signal) => target.cas(seen.key, value, seen.found, signal));
  const rest = {
    ...asked,
    kind: 'compare-and-set',
    key: seen.key,
    value,
    expected: seen.found.value,
  } as const;
  return answer.kind === 'ok'
    ? { ...rest, outcome: 'ok', end: endOf(asked, context), returned: answer.result }
    : { ...rest, outcome: answer.kind, end: endOf(asked, context) };
}

async function read(
  { client, key }: Slot,
  target: KvTarget,
  asked: OperationRequest,
  context: OperationContext,
): Promise<Operation> {
  const answer = await ask(context, (signal) => target.get(key, 'consistent', signal));
  const rest = { ...asked, kind: 'read', key } as const;
  if (answer.kind !== 'ok') return { ...rest, outcome: answer.kind, end: endOf(asked, context) };
  context.found.set(client.name, { key, found: answer.result });
  return { ...rest, outcome: 'ok', end: endOf(asked, context), returned: answer.result.value };
}

async function write(
  { key, value }: Slot,
  target: KvTarget,
  asked: OperationRequest,
  context: OperationContext,
): Promise<Operation> {
  const answer = await ask(context, (signal) => target.put(key, value, signal));
  const outcome = answer.kind;
  return { ...asked, kind: 'write', key, value, outcome, end: endOf(asked, context) };
}

function ask<Result>(
  { clock, deadlineMs }: OperationContext,
  what: (signal: AbortSignal) => Promise<Answer<Result>>,
): Promise<Answer<Result>> {
  return runWithDeadline(clock, deadlineMs, what);
}

function endOf({ start }: OperationRequest, { clock }: OperationContext): number {
  return Math.max(start, clock.now());
}
