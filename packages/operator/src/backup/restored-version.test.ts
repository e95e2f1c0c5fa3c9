import { expect, onTestFinished, test, vi } from 'vitest';
import * as images from '../provisioned/session/choose-image.js';
import { BackupAccount } from '../testing/backup-account.js';
import { clusterTags, recordedSession } from '../testing/recorded-session.js';
import { restore } from '../testing/backup-commands.js';
import { refuseDamagingRestore } from './restored-version.js';
import { runCommand } from '../testing/run-commands.js';
import { backupCommand } from '../commands/backup/index.js';

const findDataDamage = () => ({ because: 'members diverge', instead: '1.9.0' });
const image = { image: { id: 'ami-other' }, serviceVersion: '1.8.1' } as never;
const refusal = { reasons: ['unsafe-version'] };

test('a restore refuses a damaging version that its backup lacks, before its confirmation', async () => {
  const account = new BackupAccount();
  const confirm = vi.fn(() => Promise.resolve(false));
  await runCommand(backupCommand, account.session, {}, confirm);
  account.running = 0;
  account.volumes.clear();
  const { release } = account.session;
  const session = {
    ...account.session,
    release: { ...release, service: { ...release.service, findDataDamage } },
  };
  const request = { id: undefined, from: undefined, confirm };

  await expect(restore(session, request)).rejects.toMatchObject({ kind: 'declined' });
  expect(confirm).toHaveBeenCalledOnce();

  const choose = vi.spyOn(images, 'chooseImage').mockResolvedValue(image);
  onTestFinished(() => choose.mockRestore());
  await expect(restore(session, request)).rejects.toMatchObject(refusal);
  expect(confirm).toHaveBeenCalledOnce();
});

/** Checks a restore from `staging` to 1.8.1 in `prod`. `lastUsed` has the version of each environment that has a volume. */
function check(source: object, lastUsed: Readonly<Record<string, string>> = {}): Promise<void> {
  const { session } = recordedSession({
    DescribeVolumesCommand: ({ Filters }: { Filters: { Values: string[] }[] }) => ({
      Volumes: Object.entries(lastUsed)
        .filter(([environment]) => Filters.some(({ Values }) => Values.includes(environment)))
        .map(([, version]) => ({
          VolumeId: 'vol-0a',
          Tags: clusterTags({ 'last-use': `vol-0a release ami-1 ${version}` }),
        })),
    }),
  });
  const release = { ...session.release, service: { ...session.release.service, findDataDamage } };
  const restorable = { manifest: { environment: 'staging', serviceVersion: '1.8.7' }, ...source };
  return refuseDamagingRestore({ ...session, release }, restorable as never, { image, stack: null });
}

test("the version of the backup, its upgrade, an archive's cluster or the target's data is exempt", async () => {
  const pointInTime = { time: '2026-01-31T14:05:00Z' };
  await check({ manifest: { serviceVersion: '1.8.1' } });
  await check({ upgradedTo: '1.8.1' });
  await check(pointInTime, { staging: '1.8.1' });
  await check({}, { prod: '1.8.1' });
  await expect(check(pointInTime, { staging: '1.8.7' })).rejects.toMatchObject(refusal);
  await expect(check({}, { prod: '1.8.7', staging: '1.8.1' })).rejects.toMatchObject(refusal);
});
