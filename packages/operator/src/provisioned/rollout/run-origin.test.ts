import { expect, test } from 'vitest';
import type { ObservedRun } from '../../state/current-run.js';
import { rollbackImage, runOrigin } from './run-origin.js';

const on = (imageId: string, release = 'infra-v2') => ({ release, imageId });
const planTo = (id: string, more: object = {}) =>
  ({ release: 'infra-v2', image: { id }, ...more }) as Parameters<typeof runOrigin>[0];

/** A run of infra-v2 to `ami-b` that has ended or stopped. */
function last(end: 'done' | 'aborted' | 'halted', record: object): ObservedRun {
  const phase = end === 'halted' ? { kind: end } : { kind: 'finished', outcome: end };
  return {
    pointer: { record: { intent: 'upgrade', release: 'infra-v2', ...record } },
    progress: { plan: planTo('ami-b'), phase },
  } as unknown as ObservedRun;
}

const from = on('ami-a');
const allOnB = [on('ami-b'), on('ami-b'), on('ami-b')];

test('a run starts from the image that most of the outdated instances run', () => {
  const running = [on('ami-x'), on('ami-b'), on('ami-b'), on('ami-c')];
  expect(runOrigin(planTo('ami-c'), running, last('done', { from }))).toEqual({ from: on('ami-b') });
});

test('a run after an aborted upgrade starts from where that upgrade started', () => {
  const running = [on('ami-a'), on('ami-b'), on('ami-b')];
  expect(runOrigin(planTo('ami-c'), running, last('aborted', { from }))).toEqual({ from });
});

test('a run that changes no image carries the last origin over', () => {
  expect(runOrigin(planTo('ami-b'), allOnB, last('done', { from }))).toEqual({ from, keepsImage: true });
  const converting = planTo('ami-b', { conversion: { way: 'forth' } });
  expect(runOrigin(converting, allOnB, last('aborted', { from }))).toEqual({ from });
});

test.each([
  ['a halted upgrade', last('halted', { from }), 'ami-b', from],
  ['a finished upgrade', last('done', { from }), 'ami-b', from],
  ['a finished renewal', last('done', { from, keepsImage: true }), 'ami-b', from],
  ['a halted renewal', last('halted', { from, keepsImage: true }), 'ami-b', on('ami-b')],
  ['an upgrade that was killed before its run', last('done', { from }), 'ami-c', on('ami-b')],
  ['a rollback that was killed before its run', last('done', { from }), 'ami-a', from],
  ['a run of a released Moult', last('halted', {}), 'ami-b', undefined],
  ['a run of another release', last('done', { from, release: 'infra-v1' }), 'ami-b', undefined],
])('the image to roll back to after %s', (_, seen, applied, expected) => {
  expect(rollbackImage(seen, 'infra-v2', on(applied))).toEqual(expected);
});
