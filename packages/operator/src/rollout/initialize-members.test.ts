import type { RunEnd } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { withInitialization } from './initialize-members.js';

test('initialization is repeated until it succeeds, without a message', async () => {
  const said: string[] = [];
  let calls = 0;
  const initialize = () => ((calls += 1) < 2 ? Promise.reject(new Error('not started')) : Promise.resolve());
  await withInitialization({ initialize, say: (line) => said.push(line) }, async () => {
    await expect.poll(() => calls).toBe(2);
    return { kind: 'halted' } as RunEnd;
  });
  expect(said).toEqual([]);
});

test('a creation that halts says why the cluster is not initialized', async () => {
  const said: string[] = [];
  const initialize = () => Promise.reject(new Error('wrong password'));
  await withInitialization({ initialize, say: (line) => said.push(line) }, () =>
    Promise.resolve({ kind: 'halted' } as RunEnd),
  );
  expect(said).toEqual(['the cluster is not initialized: wrong password']);
});
