import { type OwnerState, thisProcess } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { MemoryObjects } from '../../testing/memory-objects.js';
import { stateOfOwner, isStaleLock, noteOwner, readOwner } from './terraform-owner.js';

const one = thisProcess();
const owner = { holder: 'ada', processes: [one, { ...one, pid: 1 }] };
const states = (...list: OwnerState[]) => {
  const left = [...list];
  return () => left.shift() ?? 'unknown';
};

test.each<[OwnerState[], OwnerState]>([
  [['dead', 'dead'], 'dead'],
  [['dead', 'alive'], 'alive'],
  [['alive', 'dead'], 'alive'],
  [['dead', 'unknown'], 'unknown'],
])('a runner and its terraform that are %j are %s', (list, expected) => {
  expect(stateOfOwner(owner, states(...list))).toBe(expected);
});

test("without a record, the owner's state is unknown", () => {
  expect(stateOfOwner(null)).toBe('unknown');
  expect(stateOfOwner({ processes: [] })).toBe('unknown');
});

test('a living process is alive', () => {
  expect(stateOfOwner({ processes: [one] })).toBe('alive');
});

// Safety rule: a colleague may be running Terraform on another machine with the same host name.
test('a process on another machine with the same name is unknown, and its lock is kept', () => {
  const namesake = { ...one, machine: 'feedfacefeedface', boot: 'another boot' };
  expect(stateOfOwner({ processes: [namesake] })).toBe('unknown');
  expect(isStaleLock({ id: 'lock-1', by: namesake }, 'lock-1')).toBe(false);
});

const lock = { id: 'lock-1', by: one };

test('a lock is stale only if a dead process was observed to hold that very lock', () => {
  expect(isStaleLock(lock, 'lock-1', () => 'dead')).toBe(true);
});

// Safety rule: an operator may run Terraform by hand on this host after one of Moult's has died.
test.each<[string, Parameters<typeof isStaleLock>]>([
  ['whose process is alive', [lock, 'lock-1', () => 'alive']],
  ['whose process has an unknown status', [lock, 'lock-1', () => 'unknown']],
  ['that is newer than the dead process’s lock', [lock, 'lock-2', () => 'dead']],
  ['without a recorded holder', [null, 'lock-1', () => 'dead']],
])('a lock %s is left alone', (_, parameters) => {
  expect(isStaleLock(...parameters)).toBe(false);
});

test('a record is read back as written, and an invalid one proves nothing', async () => {
  const store = new MemoryObjects();
  const [s3, at] = [store.client(), { bucket: 'moult-state', prefix: 'moult/prod/consul/' }];
  expect(await readOwner(s3, at)).toBeNull();
  await noteOwner(s3, at, { ...owner, lock });
  expect(await readOwner(s3, at)).toEqual({ ...owner, lock });
  await noteOwner(s3, at, { ...owner, lock: null });
  expect(await readOwner(s3, at)).toEqual({ ...owner, lock: null });
  for (const text of ['no JSON', '{"holder":"ada"}']) {
    store.objects.set('moult/prod/consul/terraform.json', text);
    expect(await readOwner(s3, at)).toBeNull();
  }
});
