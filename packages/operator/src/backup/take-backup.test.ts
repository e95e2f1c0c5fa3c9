import { expect, test } from 'vitest';
import { BackupAccount } from '../testing/backup-account.js';
import { description } from '../testing/test-session.js';
import { backUpBeforeChange } from './backup.js';
import { backupsOf } from './stored-backups.js';

/** An account whose cluster has these alarms. */
function createAccount(alarms: readonly string[]): BackupAccount {
  const account = new BackupAccount();
  const { service } = account.session.release;
  const base = service.observer?.({} as never);
  const observe = async (nodes: readonly string[]) => ({
    ...(await base?.look(nodes)),
    unsafe: alarms.map((value) => ({ node: 'consul-1', setting: 'alarm', value, because: '' })),
  });
  Object.assign(service, { observer: () => ({ look: observe }) });
  return account;
}

test('no backup is taken during an alarm of corruption, although the alarm names a follower', async () => {
  const { session, steps } = createAccount(['NOSPACE', 'CORRUPT']);
  await expect(backUpBeforeChange(session, description)).rejects.toThrow('could hold corrupt data');
  expect(steps).toEqual([]);
});

test('a full database can be backed up', async () => {
  const { session } = createAccount(['NOSPACE']);
  await backUpBeforeChange(session, description);
  expect((await backupsOf(session).list()).complete).toHaveLength(1);
});
