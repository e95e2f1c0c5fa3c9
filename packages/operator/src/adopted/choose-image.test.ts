import { nothingYet, type Plan, type Progress } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { refuseWithoutOldRoot, previousTarget } from './choose-image.js';

const move = (previous: Plan['moves'][number]['was']): Plan['moves'][number] => ({
  node: 'kv-1',
  place: 'follower',
  because: '',
  from: 'i-1',
  change: 'return',
  canary: true,
  ...(previous === undefined ? {} : { was: previous }),
});
const after = (intent: Plan['intent'], previous: Plan['moves'][number]['was']): Progress => ({
  ...nothingYet,
  plan: { intent, nodes: [{ name: 'kv-1' }], moves: [move(undefined), move(previous)] } as unknown as Plan,
});

test('a rollback targets the image and version that the nodes had when the upgrade was planned', () => {
  expect(previousTarget(after('upgrade', { image: 'ami-1', version: '3.4.23' }))).toMatchObject({
    image: { id: 'ami-1' },
    serviceVersion: '3.4.23',
  });
});

// Safety rule: after an aborted upgrade, the first node may run the faulty image.
test.each([
  ['returns to its own image', 'follower', 'ami-2'],
  ['keeps the new image if it was unhealthy', 'unhealthy', 'ami-3'],
])('a node that ran another image %s', (_, place, image) => {
  const plan = {
    intent: 'upgrade',
    image: { id: 'ami-3' },
    serviceVersion: '3.10',
    nodes: [{ name: 'kv-1' }, { name: 'kv-2' }],
    moves: [
      { ...move({ image: 'ami-2', version: '3.10' }), place },
      { ...move({ image: 'ami-1', version: '3.9' }), node: 'kv-2' },
    ],
  } as unknown as Plan;
  expect(previousTarget({ ...nothingYet, plan })).toMatchObject({
    serviceVersion: '3.9',
    nodeTargets: [{ node: 'kv-1', image, serviceVersion: '3.10' }],
  });
});

// Safety rule: a rollback cannot itself be rolled back, because that would reinstall the image that the operator rejected.
test.each([
  ['no upgrade has run', nothingYet, /No upgrade is on record/],
  ['the previous image is unknown', after('upgrade', { image: null }), /No upgrade is on record/],
  [
    'the last run was a rollback',
    after('rollback', { image: 'ami-2', version: '3.5.16' }),
    /already a rollback/,
  ],
])('there is no rollback target if %s', (_, progress, said) => {
  expect(() => previousTarget(progress)).toThrow(said);
});

// Safety rule: a fresh root volume of the old image has none of the node's own files, and user data would run on it.
test('a rollback does not give the old image to a node that was never upgraded', () => {
  const image = { id: 'ami-1', name: 'ami-1', version: 'before', status: 'released' } as const;
  const back = move({ image: 'ami-2', version: '3.5.16', snapshot: 'snap-1' });
  expect(() => refuseWithoutOldRoot({ image, moves: [back] })).not.toThrow();
  const untouched = { ...move({ image: 'ami-1', version: '3.4.23' }), node: 'kv-2' };
  expect(() => refuseWithoutOldRoot({ image, moves: [back, untouched] })).toThrow(/^Cannot roll back kv-2:/);
});
