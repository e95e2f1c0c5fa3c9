import type { Operation } from '@moult/history-checker';
import { expect, test } from 'vitest';
import { replicaChecks, type UnsyncedSpan } from './replicas.js';

const write = (key: string, outcome: Operation['outcome']) =>
  ({ client: 'all-1@a', kind: 'write', key, value: 'v', outcome, start: 1, end: 2 }) as Operation;

/** Runs the durability, replication and availability checks. Each string in `copies` lists the one-letter keys that one node holds. */
function results(
  copies: string[],
  operations = [write('k', 'ok'), write('u', 'unknown')],
  unsynced?: UnsyncedSpan,
) {
  const members = new Map(
    copies.map((keys, at) => [`node-${at}`, new Map(keys.split('').map((key) => [key, { value: 'v' }]))]),
  );
  const loaded = new Map([['l', 'v']]);
  return replicaChecks({ operations, loaded, unsynced, factor: 3, held: { kind: 'read', members } }).map(
    ({ held }) => held,
  );
}

test.each([
  ['every key is on three nodes', ['kl', 'kl', 'k', 'l'], ['yes', 'yes', 'yes']],
  ['a replica lacks a write', ['kl', 'kl', '', 'l'], ['yes', 'no', 'yes']],
  ['a replica lacks a value from before the upgrade', ['kl', 'kl', 'k', ''], ['yes', 'no', 'yes']],
  ['no node has a write', ['l', 'l', '', 'l'], ['no', 'no', 'yes']],
])('%s', (_, copies, expected) => {
  expect(results(copies)).toEqual(expected);
});

test.each([
  ['it may lack a write that it had not synced', ['l', 'kl', 'kl'], { from: 0, to: 5 }, ['yes', 'yes']],
  ['it must have an earlier write', ['l', 'kl', 'kl'], { from: 3, to: 5 }, ['yes', 'no']],
  ['it must have a later write', ['l', 'kl', 'kl'], { from: -5, to: 0 }, ['yes', 'no']],
  ['it must have the loaded values', ['k', 'kl', 'kl'], { from: 0, to: 5 }, ['yes', 'no']],
  ['another member must have the write', ['kl', 'l', 'kl'], { from: 0, to: 5 }, ['yes', 'no']],
  ['two members must not lack the write', ['l', 'l', 'kl'], { from: 0, to: 5 }, ['yes', 'no']],
  ['the write must not be lost', ['l', 'l', 'l'], { from: 0, to: 5 }, ['no', 'no']],
])('after a member was killed, %s', (_, copies, span, expected) => {
  expect(
    results(copies, undefined, { node: 'node-0', ownedKeys: new Set('kl'), ...span }).slice(0, 2),
  ).toEqual(expected);
});

test.each([
  ['passes if the killed member is a replica of the key', new Set('kl'), 'yes'],
  ['fails if the killed member is not a replica of the key', new Set('l'), 'no'],
  ['fails if the replicas of the key are unknown', undefined, 'no'],
])('on a larger ring, a missing copy %s', (_, ownedKeys, expected) => {
  expect(
    results(['l', 'kl', 'kl', '', ''], undefined, { node: 'node-0', from: 0, to: 5, ownedKeys })[1],
  ).toBe(expected);
});

test('one request that was refused as unavailable fails the rehearsal', () => {
  expect(results(['l', 'l', 'l', ''], [write('k', 'failed')])).toEqual(['yes', 'yes', 'no']);
});

test('a copy that cannot be read proves nothing', () => {
  const held = { kind: 'unreadable', member: 'a', key: '', because: 'timeout' } as const;
  expect(replicaChecks({ operations: [], loaded: new Map(), factor: 3, held })[0]?.held).toBe('undecided');
});
