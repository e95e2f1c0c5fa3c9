import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test, vi } from 'vitest';
import { anyRow, CqlMember } from './member.js';

test('a refused connection starts no timer that outlasts its deadline', async () => {
  const timers = vi.spyOn(globalThis, 'setTimeout');
  onTestFinished(() => timers.mockRestore());
  // The library sends its first request while the tunnel is still being opened.
  const dial = () => sleep(50).then(() => Promise.reject(new Error('refused')));
  const member = new CqlMember({
    node: 'db-1',
    login: () => Promise.resolve(undefined),
    route: () =>
      Promise.resolve({ dial, tls: {}, address: { scheme: 'http', host: '127.0.0.1', port: 9042 } }),
  });
  await expect(member.run({ name: 'a query', cql: '', row: anyRow })).rejects.toThrow('refused');
  expect(Math.max(...timers.mock.calls.map(([, ms = 0]) => ms))).toBe(15_000);
});
