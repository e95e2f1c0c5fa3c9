import { expect, test } from 'vitest';
import { memoize } from './memoize.js';

test('concurrent and later callers share one result', async () => {
  let asked = 0;
  const answer = memoize(() => Promise.resolve((asked += 1)));
  expect(await Promise.all([answer(), answer()])).toEqual([1, 1]);
  expect(await answer()).toBe(1);
});

test('a failure is not cached, so the next caller tries again', async () => {
  let asked = 0;
  const answer = memoize(() => {
    asked += 1;
    return asked === 1 ? Promise.reject(new Error('away')) : Promise.resolve('here');
  });
  const both = await Promise.allSettled([answer(), answer()]);
  expect(both.map(({ status }) => status)).toEqual(['rejected', 'rejected']);
  expect(asked).toBe(1);
  expect(await answer()).toBe('here');
});
