import type { Operation } from '@moult/history-checker/internal';
import type { Answer, KvTarget } from '@moult/service';
import type { TrafficClock } from '../traffic/clock.js';
import { performOperation } from '../traffic/perform-operation.js';
import { defaultTraffic, formatKey } from '../traffic/slots.js';
import { runWithDeadline } from '../traffic/within.js';

/**
 * The prefix of all keys of `--verify-writes`. The names are the same in every run, so killed runs never leave more than one set behind.
 * Safety rule: keys are deleted by name, never by prefix.
 */
export const keyPrefix = 'moult/verify-writes/';

/** Written first and deleted last, so that one read shows whether a killed command has left keys. */
const inUseKey = `${keyPrefix}in-use`;

/** Tests the permissions. It is not among the checked keys, because the test runs without the lease. */
const permissionKey = `${keyPrefix}permission`;

const listKeys = (prefix: string, length: number): readonly string[] =>
  Array.from({ length }, (_, number) => formatKey(prefix, number));

/** The keys that are written once before the run. The traffic overwrites its own keys, and so may repair a loss before it reads one. */
const keptKeys = listKeys(`${keyPrefix}kept-`, 20);

/** The keys that are read back at the end. */
export const checkedKeys: readonly string[] = [...keptKeys, ...listKeys(keyPrefix, defaultTraffic.keys)];

/** How many keys are written or deleted at once. Each needs a connection of its own. */
const batchSize = 10;

/** The members to try, in order, and the limit of one request (ms). */
export interface KeyAccess {
  readonly targets: readonly KvTarget[];
  readonly clock: TrafficClock;
  readonly deadlineMs: number;
}

/** Writes, reads and deletes one key. Rejects with each member's answer if none accepts a request. */
export async function testPermissions(access: KeyAccess): Promise<void> {
  await askAnyMember(access, (target, signal) => target.get(permissionKey, 'consistent', signal));
  // A token that can write but not delete is found before it has written anything.
  await deleteKey(access, permissionKey);
  await askAnyMember(access, (target, signal) => target.put(permissionKey, 'test', signal));
  await deleteKey(access, permissionKey);
}

/** Replaces any leftovers with the keys that are written once, and returns those writes. Rejects if one is not acknowledged. */
export async function prepareKeys(access: KeyAccess): Promise<readonly Operation[]> {
  await askAnyMember(access, (target, signal) => target.put(inUseKey, 'yes', signal));
  await inBatches(checkedKeys, (key) => deleteKey(access, key));
  const operations: Operation[] = [];
  await inBatches(keptKeys, async (key) => {
    const client = { name: `before-${key.slice(keyPrefix.length)}`, group: 'all' } as const;
    for (const [turn, target] of access.targets.entries()) {
      const slot = { number: 0, turn, kind: 'write', client, key, value: `kept/${String(turn)}` } as const;
      const write = await performOperation(slot, target, access.clock.now(), { ...access, found: new Map() });
      operations.push(write);
      if (write.outcome === 'ok') return;
    }
    throw new Error(`no member acknowledged the write of ${key}`);
  });
  return operations;
}

/** Whether an earlier command has left its keys. Rejects if no member answers. */
export async function hasLeftoverKeys(access: KeyAccess): Promise<boolean> {
  const found = await askAnyMember(access, (target, signal) => target.get(inUseKey, 'consistent', signal));
  return found.value !== null;
}

/** Deletes every key. Rejects if no member acknowledges a deletion. */
export async function removeKeys(access: KeyAccess): Promise<void> {
  await inBatches(checkedKeys, (key) => deleteKey(access, key));
  await deleteKey(access, inUseKey);
}

async function deleteKey(access: KeyAccess, key: string): Promise<void> {
  await askAnyMember(access, (target, signal) => target.delete(key, signal));
}

async function askAnyMember<Result>(
  { targets, clock, deadlineMs }: KeyAccess,
  ask: (target: KvTarget, signal: AbortSignal) => Promise<Answer<Result>>,
): Promise<Result> {
  const failures: string[] = [];
  for (const target of targets) {
    const answer = await runWithDeadline(clock, deadlineMs, (signal) => ask(target, signal));
    if (answer.kind === 'ok') return answer.result;
    failures.push(`${target.member}: ${answer.because}`);
  }
  throw new Error(failures.join('; '));
}

/** A failed batch is awaited in full, so that none of its writes follows the clean-up. */
async function inBatches(keys: readonly string[], change: (key: string) => Promise<void>): Promise<void> {
  for (let from = 0; from < keys.length; from += batchSize) {
    const batch = keys.slice(from, from + batchSize).map(change);
    await Promise.allSettled(batch);
    await Promise.all(batch);
  }
}
