import type { BackupManifest } from '@moult/aws/internal';
import type { BackupSupport } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { readMonitoring } from '../commands/status/monitoring.js';
import { BackupAccount } from '../testing/backup-account.js';
import { runBackup } from '../testing/backup-commands.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { description } from '../testing/test-session.js';
import { backUpBeforeChange } from './backup.js';
import { assessBackups } from './restorable-backups.js';
import { backupsOf } from './stored-backups.js';

/** A cluster of version 1 with a backup, whose definition has version 2 of another series. */
async function prepareUpgrade(support: Partial<BackupSupport> = {}) {
  const operator = new SimulatedOperator();
  Object.assign(operator.service.definition.backup ?? {}, { series: (version: string) => version }, support);
  const { id } = (await operator.run('backup')).result as BackupManifest;
  operator.edit({ version: '2' });
  return { operator, id };
}

test('commands warn of a backup that the new version cannot open, until there is a new one', async () => {
  const { operator, id } = await prepareUpgrade();
  const warned = { exitCode: 0, said: expect.stringMatching(`warning: .*cannot be restored`) as string };
  expect(await operator.run('plan')).toMatchObject(warned);
  expect(await operator.run('apply')).toMatchObject({ ...warned, result: { unrestorableBackup: { id } } });
  expect(await operator.run('finalize --no-backup')).toMatchObject(warned);
  expect(await operator.run('status')).toMatchObject({
    ...warned,
    status: { backup: { id: null, unrestorable: { id } } },
  });
  expect(await operator.run('restore')).toMatchObject({
    reasons: ['backup-incompatible'],
    next: 'backup list',
  });
  expect(await runBackup(operator.account, ['list'])).toMatchObject({ unrestorable: [id] });

  await operator.run('backup');
  expect((await operator.run('status')).said).not.toContain('cannot be restored');
});

test('an older backup that the new version opens counts, and is restored', async () => {
  const { operator, id } = await prepareUpgrade({ opensOlder: () => true });
  expect((await operator.run('apply')).said).not.toContain('cannot be restored');
  expect((await operator.run('status')).status?.backup?.id).toBe(id);
  expect(await operator.run('restore')).toMatchObject({ exitCode: 0 });
});

test('the age is that of the newest backup that can be restored', async () => {
  const account = new BackupAccount();
  const { session } = account;
  await backUpBeforeChange(account.session, description);
  account.now = new Date(account.now.getTime() + 7_200_000);
  const store = backupsOf(session);
  const id = '29990101-000000';
  for (const one of (await store.list()).complete)
    await store.write(
      { ...one, id, at: account.now.toISOString(), requiresLogin: true },
      await store.read(one),
    );
  const { backup } = await readMonitoring(session, { maxAge: '1h' });
  expect(backup).toMatchObject({ ageSeconds: 7_200, isOverdue: true, unrestorable: { id } });
});

test('backups that cannot be read do not fail an upgrade', async () => {
  const { operator, id } = await prepareUpgrade();
  operator.account.store.objects.set(`moult/prod/consul/backups/${id}/manifest.json`, '{');
  const { exitCode, said } = await operator.run('apply');
  expect(exitCode).toBe(0);
  expect(said).toContain('cannot check whether the backups can be restored');
});

test('a backup records the format of its data', async () => {
  const account = new BackupAccount({ formatFact: 'format' });
  const observer = account.session.release.service.observer?.(null as never);
  if (observer === undefined) throw new Error('the service has no observer');
  const seen = await observer.look([]);
  vi.spyOn(observer, 'look').mockResolvedValue({ ...seen, facts: { format: '7.0' } });
  await backUpBeforeChange(account.session, description);
  expect((await assessBackups(account.session)).restorable?.dataFormat).toBe('7.0');
});
