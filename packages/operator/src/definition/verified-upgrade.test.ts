import type { Plan } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { findImageChange } from './verified-upgrade.js';

const old = { was: { image: 'ami-1', version: '1' } };

function findChange(changes: object) {
  const target = { image: { id: 'ami-2' }, serviceVersion: '2', service: { name: 'kv' } };
  const plan = {
    ...target,
    intent: 'upgrade',
    strategy: 'replace-root-volume',
    moves: [old, old],
    ...changes,
  };
  return findImageChange(plan as unknown as Plan);
}

test('the old image and version are those of the nodes that exist before the run', () => {
  expect(findChange({ moves: [{ change: 'join' }, old] })).toEqual({
    service: 'kv',
    from: { image: 'ami-1', serviceVersion: '1' },
    to: { image: 'ami-2', serviceVersion: '2' },
  });
});

test.each([
  { strategy: 'restart' },
  { intent: 'rollback' },
  { moves: [old, { was: { image: 'ami-0', version: '1' } }] },
  { moves: [old, { was: { image: 'ami-1', version: '0' } }] },
  { moves: [{ was: { image: null, version: '1' } }] },
  { moves: [{ was: { image: 'ami-1' } }] },
])('a plan with %j is no change that a record can cover', (changes) => {
  expect(findChange(changes)).toBeNull();
});
