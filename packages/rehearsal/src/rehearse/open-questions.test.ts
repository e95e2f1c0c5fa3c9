import { neverInterrupted } from '@moult/operator/internal';
import { expect, test } from 'vitest';
import { wrapOptionalQueries } from './open-questions.js';

const unknowable = (): Promise<number> => Promise.reject(new Error('EC2 did not answer'));

test('a failed query after the upgrade yields null, and its error is printed', async () => {
  const said: string[] = [];
  const queryOrNull = wrapOptionalQueries({ interrupts: neverInterrupted() }, (line) => said.push(line));
  expect(await queryOrNull('the nodes', unknowable)).toBeNull();
  expect(await queryOrNull('the stack', () => Promise.resolve(7))).toBe(7);
  expect(said).toEqual(['could not check the nodes: EC2 did not answer']);
});

test('after an interrupt, a failed query rejects without printing anything', async () => {
  const stop = new AbortController();
  stop.abort(new Error('stopped'));
  const interrupts = { ...neverInterrupted(), first: stop.signal };
  const queryOrNull = wrapOptionalQueries({ interrupts }, () => undefined);
  await expect(queryOrNull('the nodes', unknowable)).rejects.toThrow('stopped');
});
