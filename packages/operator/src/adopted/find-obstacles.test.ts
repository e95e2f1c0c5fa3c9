import type { Guests } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { refusingChangedUserData } from './find-obstacles.js';
import type { AdoptedCluster } from './cluster/record.js';

const cluster = {
  name: 'kv',
  nodes: [
    { name: 'a', instance: 'i-1' },
    { name: 'b', instance: 'i-2' },
  ],
} as unknown as AdoptedCluster;
const effect = (instance: string) => ({ kind: 'stop-service', instance, volume: 'vol-1' }) as const;
const call = { token: 't', notAfter: 1 };

// Safety rule: user data that changed during a pause would run on the next node's new root volume, with the data volume attached.
test('a member is stopped only while its user data is safe, however often the run is resumed', async () => {
  const stopped: string[] = [];
  const guests = {
    stopService: ({ instance }: { instance: string }) => {
      stopped.push(instance);
      return Promise.resolve({ kind: 'done', result: {} });
    },
  } as unknown as Guests;
  let changed = true;
  const obstacles = () =>
    Promise.resolve(
      changed
        ? [{ kind: 'refused', reason: 'user-data-destroys-data', says: 'user data formats a disk.' } as const]
        : [],
    );
  const run = (intent: 'rollback' | 'upgrade') =>
    refusingChangedUserData(guests, { intent, obstacles, cluster });
  const refusal = { kind: 'refused', because: '✗ user data formats a disk.' };
  const first = run('upgrade');
  expect(await first.stopService(effect('i-2'), call)).toEqual(refusal);
  expect(await first.stopService(effect('i-2'), call)).toEqual(refusal);
  expect(await run('upgrade').stopService(effect('i-2'), call)).toEqual(refusal);
  expect((await run('rollback').stopService(effect('i-1'), call)).kind).toBe('done');
  changed = false;
  expect((await first.stopService(effect('i-2'), call)).kind).toBe('done');
  // Once a member's stop has begun, it is completed even if the user data becomes unsafe.
  changed = true;
  expect((await first.stopService(effect('i-2'), call)).kind).toBe('done');
  expect(stopped).toEqual(['i-1', 'i-2', 'i-2']);
});
