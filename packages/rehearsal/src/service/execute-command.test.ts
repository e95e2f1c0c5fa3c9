import {
  type ClusterSession,
  commandHints,
  neverInterrupted,
  preflightCommand,
  type SessionOptions,
} from '@moult/operator/internal';
import { CommandStopped } from '@moult/operator/internal/output';
import { expect, test } from 'vitest';
import { awaitExitCode, executeOnRelease } from './execute-command.js';

const auth = { kind: 'key', privateKey: 'key' };
const session = {
  config: { environment: 'test-1' },
  release: { name: 'infra-v2' },
  cloud: { kind: 'local' },
  lifetime: { kind: 'throwaway' },
  folder: '/rehearsal/test-1/consul',
  hints: commandHints('infra-v2', 'upgrade', 'nx'),
  interrupts: neverInterrupted(),
  login: () => Promise.resolve(auth),
  say: () => undefined,
} as unknown as ClusterSession;

/** Executes a command that opens no cluster, and only runs `runInAccount`. */
const run = (runInAccount: (options: SessionOptions) => Promise<unknown>) =>
  executeOnRelease({ ...preflightCommand, load: () => Promise.resolve({ runInAccount }) }, {}, session);

test('a command gets the settings, the key and the folder of the throwaway environment', async () => {
  const { config, release, cloud, lifetime } = session;
  expect(await run((options) => Promise.resolve(options))).toMatchObject({
    config,
    release,
    cloud,
    lifetime,
    auth,
    home: '/rehearsal',
  });
});

test('a halt becomes an exit code, and a failure keeps its own error', async () => {
  const halt = new CommandStopped('needs-operator', { lines: [] });
  expect(await awaitExitCode(run(() => Promise.reject(halt)))).toBe(3);
  const failure = new Error('connection reset');
  await expect(awaitExitCode(run(() => Promise.reject(failure)))).rejects.toBe(failure);
});
