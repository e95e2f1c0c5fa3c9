import { SshPool } from '@moult/aws';
import { expect, onTestFinished, test, vi } from 'vitest';
import { SshPools } from '../provisioned/engine/open-cluster.js';
import type { FailingAccount } from '../testing/failing-account.js';
import { createAccount, newest, takeBackup } from '../testing/recovery-setup.js';
import { restore } from '../testing/backup-commands.js';

test.each<[string, (account: FailingAccount) => Promise<unknown>]>([
  ['a backup', takeBackup],
  ['a restore', ({ session }) => restore(session, newest)],
])('%s has at most one connection to each node at a time', async (_, run) => {
  const account = await createAccount(9, 9, 9);
  account.now = new Date(account.now.getTime() + 60_000);
  const fake = new SshPools().to(undefined as never);
  vi.spyOn(SshPools.prototype, 'to').mockRestore();
  onTestFinished(() => void vi.restoreAllMocks());
  const connected = new Set<SshPool>();
  let most = 0;
  vi.spyOn(SshPool.prototype, 'open').mockImplementation(function (this: SshPool, ...request) {
    most = Math.max(most, connected.add(this).size);
    return fake.open(...request);
  });
  for (const method of ['yieldConnections', Symbol.asyncDispose] as const)
    vi.spyOn(SshPool.prototype, method).mockImplementation(function (this: SshPool) {
      return Promise.resolve(void connected.delete(this));
    });
  await run(account);
  expect(most).toBe(1);
});
