import { expect, test, vi } from 'vitest';
import { withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { FailingAccount } from '../testing/failing-account.js';
import { newest, nodes, takeBackup } from '../testing/recovery-setup.js';
import { restore } from '../testing/backup-commands.js';
import { backupsOf } from './stored-backups.js';
import { admitStep } from '../testing/run-commands.js';

/** A ring whose instances report these damaged tables in their snapshots. */
class DamagedAccount extends FailingAccount {
  damage: Readonly<Record<string, string>> = {};
  readonly dropped: Record<string, readonly string[] | undefined> = {};
  readonly checkMember = vi.fn((_: unknown, node: string) =>
    Promise.resolve(node === 'consul-3' ? ['shop.items'] : []),
  );
  readonly output = vi.spyOn(this.session, 'say');

  constructor() {
    super();
    const script = ({ node, damaged }: { node: string; damaged?: readonly string[] }) => {
      this.dropped[node] = damaged;
      return '#load';
    };
    Object.assign(this.session.release.service.backup ?? {}, {
      listReplicaSets: () => [nodes],
      digests: { checkMember: this.checkMember, buildSourceScript: () => '#digests' },
      loader: { kind: 'offline', directory: 'kv', script },
    });
  }

  protected override runScript(instance: string, text: string, step: string | undefined): object {
    return text.includes('#digests')
      ? ((this.damage[instance] ?? '') as never)
      : super.runScript(instance, text, step);
  }
}

test('a backup with a damaged replica is stored, and names it', async () => {
  const account = new DamagedAccount();
  await takeBackup(account);
  expect(account.output).toHaveBeenCalledWith(
    expect.stringMatching(/^warning: consul-3 has damaged data in shop\.items/),
  );
  expect((await backupsOf(account.session).list()).complete).toHaveLength(1);
});

test("the cluster's lease is free while the digests are checked, and a failed check costs no backup", async () => {
  const account = new DamagedAccount();
  account.checkMember.mockImplementationOnce(() =>
    withClusterLease(admitStep(account.session), () => Promise.reject(new Error('the lease was free'))),
  );
  await takeBackup(account);
  expect(account.output).toHaveBeenCalledWith(
    'warning: the files of consul-1 were not checked: the lease was free',
  );
});

test('a restore rebuilds a table of a replica only if the others have it intact', async () => {
  const account = new DamagedAccount();
  await takeBackup(account);
  account.damage = { 'i-2': 'shop.carts\n', 'i-3': 'shop.carts\nshop.items\n' };
  await restore(account.session, newest);
  expect(account.dropped).toEqual({ 'consul-1': [], 'consul-2': [], 'consul-3': ['shop.items'] });
});
