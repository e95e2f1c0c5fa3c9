import type { Operation } from '@moult/history-checker/internal';
import { expect, test } from 'vitest';
import { replicaChecks } from './replicas.js';

const write = (key: string, outcome: Operation['outcome']) =>
  ({ client: 'all-1@a', kind: 'write', key, value: 'v', outcome, start: 1, end: 2 }) as Operation;

/** Runs the durability, replication and availability checks. Each string in `copies` lists the one-letter keys that one node holds. */
function results(copies: string[], operations = [write('k', 'ok'), write('u', 'unknown')]) {
  const members = new Map(
    copies.map((keys, at) => [`node-${at}`, new Map(keys.split('').map((key) => [key, { value: 'v' }]))]),
  );
  const loaded = new Map([['l', 'v']]);
  return replicaChecks({ operations, loaded, factor: 3, held: { kind: 'read', members } }).map(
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

test('one request that was refused as unavailable fails the rehearsal', () => {
  expect(results(['l', 'l', 'l', ''], [write('k', 'failed')])).toEqual(['yes', 'yes', 'no']);
});

test('a copy that cannot be read proves nothing', () => {
  const held = { kind: 'unreadable', member: 'a', key: '', because: 'timeout' } as const;
  expect(replicaChecks({ operations: [], loaded: new Map(), factor: 3, held })[0]?.held).toBe('undecided');
});
