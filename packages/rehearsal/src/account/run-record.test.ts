import { ownerText, thisProcess } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { isOver, parseRecord, type RunRecord } from './run-record.js';

const here = thisProcess();
const now = new Date('2026-06-01T12:00:00Z');
const [past, future] = ['2026-06-01T11:59:59Z', '2026-06-01T12:00:01Z'];
const elsewhere = { ...here, host: 'elsewhere' };
/** A rehearsal process from an earlier boot of this host, which therefore cannot still be running. */
const dead = { ...here, boot: 'before', machine: 'm' };

// Safety rule: the cleanup must not delete a running rehearsal, or an environment that was kept for inspection.
test.each<[string, RunRecord['owner'], string, boolean]>([
  ['of a live local process is not over, even after its expiry', here, past, false],
  ['of a dead local process is over at once', dead, future, true],
  ['of another host is not over before it expires', elsewhere, future, false],
  ['of another host is over after it expires', elsewhere, past, true],
  ['that was kept is not over before it expires', null, future, false],
  ['that was kept is over after it expires', null, past, true],
])('a rehearsal %s', (_, owner, expires, over) => {
  const world = { here: owner === dead ? { ...here, machine: 'm' } : here, now };
  expect(isOver({ environment: 'test-0a1b2c3d', owner, expires }, world)).toBe(over);
});

// Safety rule: a rehearsal's record may name only a throwaway environment, because the cleanup deletes every resource of that environment.
test.each([
  ['prod', false],
  ['test-*', false],
  ['test-0a1b2c3d', true],
])('a record that names %s is accepted: %s', (environment, isTaken) => {
  const text = JSON.stringify({ environment, owner: ownerText(here), expires: future });
  expect(parseRecord(text) !== null).toBe(isTaken);
});

test.each([
  '',
  '{}',
  'null',
  '{"environment":"test-0a1b2c3d","owner":"who","expires":"2026-06-01T12:00:01Z"}',
])('%j is not a record', (text) => {
  expect(parseRecord(text)).toBeNull();
});
