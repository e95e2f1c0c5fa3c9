import { type ClusterSession, neverInterrupted } from '@moult/operator/internal';
import { CommandFailed } from '@moult/service';
import { expect, test } from 'vitest';
import { runToEnd } from './command-end.js';
import { provedCheck } from './upgrade.js';

const createSession = (stopRequest: 'none' | 'now'): ClusterSession =>
  ({
    interrupts: { ...neverInterrupted(), readStopRequest: () => stopRequest },
  }) as unknown as ClusterSession;

test('an upgrade that leaves work undone returns its error, and fails the check', async () => {
  const sentence = 'Example failure on kv-1.';
  const end = await runToEnd(createSession('none'), () => Promise.reject(new CommandFailed(3, sentence)));
  expect(end).toEqual({ code: 3, says: sentence });
  expect(provedCheck(end)).toMatchObject({ held: 'no', evidence: `exit code 3: ${sentence}` });
});

test('an exit code is returned, and only 0 passes the check', async () => {
  expect(provedCheck(await runToEnd(createSession('none'), () => Promise.resolve(0))).held).toBe('yes');
  const halted = provedCheck(await runToEnd(createSession('none'), () => Promise.resolve(3)));
  expect(halted).toMatchObject({ held: 'no', evidence: 'exit code 3' });
});

test('an unexpected error is returned too', async () => {
  const end = await runToEnd(createSession('none'), () => Promise.reject(new Error('connection reset')));
  expect(end).toEqual({ code: 1, says: 'connection reset' });
});

test('an interrupted command rejects', async () => {
  const stopped = runToEnd(createSession('now'), () => Promise.reject(new Error('stopped at once')));
  await expect(stopped).rejects.toThrow('stopped at once');
});
