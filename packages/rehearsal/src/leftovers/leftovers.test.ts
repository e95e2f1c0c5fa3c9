import { expect, test } from 'vitest';
import { leftoversCheck } from '../checks/leftovers.js';
import {
  mergeLeftovers,
  type Leftovers,
  leftoversOf,
  describeLeftovers,
  searchForLeftovers,
} from './leftovers.js';

const nothing: Leftovers = { kind: 'nothing' };
const blind: Leftovers = { kind: 'not-looked', because: 'no losetup here' };

test('leftovers from one search count, whatever the others found', () => {
  expect(mergeLeftovers([nothing, leftoversOf(['a']), blind, leftoversOf(['b'])])).toEqual({
    kind: 'some',
    what: ['a', 'b'],
  });
  expect(leftoversCheck(leftoversOf(['a', 'b']))).toMatchObject([{ held: 'no', evidence: 'a; b' }]);
});

test('a failed search is not reported as finding nothing', async () => {
  const failed = await searchForLeftovers(() => Promise.reject(new Error('no losetup here')));
  expect(failed).toEqual(blind);
  expect(mergeLeftovers([nothing, failed, { kind: 'kept' }])).toEqual(blind);
  expect(leftoversCheck(blind)).toMatchObject([{ held: 'undecided', evidence: 'no losetup here' }]);
});

test('a kept environment is not reported as leftovers, but other leftovers are', () => {
  expect(leftoversCheck(mergeLeftovers([{ kind: 'kept' }, nothing]))).toEqual([]);
  expect(mergeLeftovers([{ kind: 'kept' }, leftoversOf(['a'])]).kind).toBe('some');
});

test('only a completed search reports that nothing is left', () => {
  expect(describeLeftovers(mergeLeftovers([nothing, nothing]))).toMatch(/^no leftover resources/);
  expect(describeLeftovers(blind)).toContain('could not be searched for: no losetup here');
  expect(describeLeftovers(leftoversOf(['container x']))).toBe('leftover resources: container x');
});
