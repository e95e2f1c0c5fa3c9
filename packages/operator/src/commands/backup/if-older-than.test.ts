import { BackupStore } from '@moult/aws/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { BackupAccount } from '../../testing/backup-account.js';
import { createWithBackup, listIds } from '../../testing/backup-commands.js';
import { runCommand } from '../../testing/run-commands.js';
import { backupCommand } from './index.js';
import { checkRequest } from './run.js';

function runAfter(account: BackupAccount, hours: number): Promise<unknown> {
  account.now = new Date(account.now.getTime() + hours * 3_600_000);
  return runCommand(backupCommand, account.session, { ifOlderThan: '20h' });
}

test('a recent backup is returned, and no member is touched', async () => {
  const account = await createWithBackup();
  const [id] = await listIds(account);
  expect(await runAfter(account, 19.9)).toMatchObject({ id, skipped: true });
  expect(account.steps).toEqual([]);
});

test.each([
  ['has reached the age', 20],
  ['has a time in the future', -1],
])('a backup is taken if the newest one %s', async (_, hours) => {
  const account = await createWithBackup();
  expect(await runAfter(account, hours)).not.toHaveProperty('skipped');
  expect(await listIds(account)).toHaveLength(2);
});

test('a recent backup that the cluster cannot load does not count', async () => {
  const account = await createWithBackup();
  Object.assign(account.session.release.service.backup ?? {}, { requiresLogin: () => Promise.resolve(true) });
  expect(await runAfter(account, 1)).not.toHaveProperty('skipped');
});

test('a failed backup is repeated by the next run', async () => {
  const account = new BackupAccount();
  account.onStep = () => false;
  await expect(runAfter(account, 0)).rejects.toThrow('A script failed');
  account.onStep = () => true;
  await runAfter(account, 1);
  expect(await listIds(account)).toHaveLength(1);
});

test('a backup is taken if the existing ones cannot be read', async () => {
  const account = await createWithBackup();
  const list = vi.spyOn(BackupStore.prototype, 'list').mockRejectedValueOnce(new Error('timed out'));
  onTestFinished(() => list.mockRestore());
  await runAfter(account, 1);
  expect(await listIds(account)).toHaveLength(2);
});

test.each(['20', '0h', '1M', 'soon', ''])('the duration "%s" is refused', (ifOlderThan) => {
  expect(() => checkRequest({ ifOlderThan })).toThrow('must be a duration');
});

test('an option is refused with a verb that it does not apply to', () => {
  expect(() => checkRequest({ what: ['delete', 'a'], from: 'prod' })).toThrow('applies only');
  expect(() => checkRequest({ what: ['delete', 'a'], ifOlderThan: '20h' })).toThrow('applies only');
});
