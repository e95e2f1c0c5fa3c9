import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { exclusive } from './locks.js';
import { type Queued, runQueue } from './queue.js';

/** For each job, in order of start, the jobs that were running once it had started. */
async function startsOf(jobs: readonly Queued[], lanes: number): Promise<string[]> {
  const running = new Set<string>();
  const starts: string[] = [];
  await runQueue(jobs, lanes, async ({ name }) => {
    starts.push([...running.add(name)].join('+'));
    await setImmediate();
    running.delete(name);
  });
  expect([...running]).toEqual([]);
  return starts;
}

test('jobs start in order, and never more than there are lanes', async () => {
  const jobs = ['a', 'b', 'c', 'd'].map((name) => ({ name }));
  expect(await startsOf(jobs, 2)).toEqual(['a', 'a+b', 'b+c', 'c+d']);
});

test('a job whose lock is held is overtaken by one that is free', async () => {
  const jobs = [{ name: 'a', locks: ['x'] }, { name: 'b', locks: ['y', 'x'] }, { name: 'c' }];
  expect(await startsOf(jobs, 3)).toEqual(['a', 'a+c', 'c+b']);
});

test('a job waits for the jobs that it comes after, if they are queued', async () => {
  const jobs = [{ name: 'a', after: ['b', 'absent'] }, { name: 'b' }];
  expect(await startsOf(jobs, 3)).toEqual(['b', 'a']);
});

test('an exclusive job runs alone', async () => {
  const alone = { name: 'x', locks: [exclusive] };
  expect(await startsOf([alone, { name: 'a' }], 3)).toEqual(['x', 'a']);
  expect(await startsOf([{ name: 'a' }, alone], 3)).toEqual(['a', 'x']);
});

test('jobs that wait for each other are an error, not a hang', async () => {
  const jobs = [
    { name: 'a', after: ['b'] },
    { name: 'b', after: ['a'] },
  ];
  await expect(startsOf(jobs, 3)).rejects.toThrow('a, b');
});
