import { expect, test } from 'vitest';
import { BackupAccount } from '../../testing/backup-account.js';
import { description } from '../../testing/test-session.js';
import { chooseSpec } from './choose-spec.js';

test('instances keep their access to the archive while they are replaced by ones without it', async () => {
  const { session } = new BackupAccount();
  const release = { ...session.release, archive: { retentionDays: 7, baseBackupHours: 6 } };
  const choices = await Promise.all([
    chooseSpec(session, description),
    chooseSpec({ ...session, release }, description),
    chooseSpec(session, { ...description, archiveAccess: true }),
  ]);
  expect(choices.map(({ spec }) => [spec.archiveAccess, spec.userData.includes('archive-days=7')])).toEqual([
    [undefined, false],
    [true, true],
    [true, false],
  ]);
});
