// @module-tag programs
import { execa } from 'execa';
import { expect, onTestFinished, test, vi } from 'vitest';
import { followUntilExit, stalledMs } from './follow-runner.js';

test.each([
  ['a runner that writes to its journal may take any time', true, { exitCode: 0 }],
  ['a runner whose journal stands still is killed', false, { signal: 'SIGKILL' }],
])('%s', async (_, hasNewEntries, end) => {
  const runner = execa('cat', { reject: false });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  let reads = 0;
  await followUntilExit(runner, () => {
    reads += 1;
    if (reads <= 3) vi.advanceTimersByTime(stalledMs - 1);
    else runner.stdin.end();
    return Promise.resolve(hasNewEntries);
  });
  expect(await runner).toMatchObject(end);
});
