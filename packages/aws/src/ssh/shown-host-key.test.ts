import { expect, test } from 'vitest';
import { startServer } from '../testing/ssh-server.js';
import { readPresentedHostKey } from './shown-host-key.js';

test('a host key is read without attempting a login', async () => {
  await using server = await startServer(() => undefined);
  const { name, host, port = 22, user } = server.target;
  await expect(readPresentedHostKey({ name, host, port, user })).resolves.toEqual(server.hostKey);
  expect(server.logins()).toBe(0);
});

test('an unreachable host is named', async () => {
  const server = await startServer(() => undefined);
  const { name, host, port = 22, user } = server.target;
  await server[Symbol.asyncDispose]();
  await expect(readPresentedHostKey({ name, host, port, user })).rejects.toThrow(
    /^i-0123 \(127\.0\.0\.1:\d+\) shows no host key: .*ECONNREFUSED/,
  );
});
