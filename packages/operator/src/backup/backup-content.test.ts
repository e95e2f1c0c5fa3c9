import { buffer } from 'node:stream/consumers';
import type { BackupManifest } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { done, type ServiceRules } from '@moult/rolling-upgrade';
import { guardFound } from '@moult/rolling-upgrade/internal';
import { Scenario, simRules } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { type ClusterSession, recordsOf } from '../provisioned/session/cluster-session.js';
import { observeCurrentRun } from '../state/current-run.js';
import { BackupAccount } from '../testing/backup-account.js';
import { recordHaltedRun, recordRun } from '../testing/stopped-run.js';
import { readBackup } from './backup-content.js';
import { refuseIncompatible } from './compatibility.js';
import { restore } from '../testing/backup-commands.js';
import { findBackup } from './stored-backups.js';
import { runCommand } from '../testing/run-commands.js';
import { backupCommand } from '../commands/backup/index.js';

const confirm = () => Promise.resolve(true);
const newest = { id: undefined, from: undefined, confirm };

async function backUp(session: ClusterSession): Promise<BackupManifest> {
  await runCommand(backupCommand, session, {}, confirm);
  return findBackup(session, { environment: 'prod', id: undefined });
}

test('a halted run allows a backup but no restore, and a later restore undoes its guard', async () => {
  const { session } = new BackupAccount();
  await recordHaltedRun(session);
  const original = guardFound((await observeCurrentRun(recordsOf(session))).progress);
  expect((await backUp(session)).originalSettings).toEqual(original);
  await expect(restore(session, newest)).rejects.toMatchObject({ reasons: ['under-way'] });

  const later = new Scenario({ seed: 1, nodes: 3 });
  await later.runOnce(await later.mustPlan('upgrade', '2'));
  await recordRun(session, await later.world.journal.read(0));
  const restored: unknown[] = [];
  const { service } = session.release;
  const driver: typeof service.driver = (input) => ({
    ...service.driver(input),
    restoreGuard: (settings) => Promise.resolve(done({ count: restored.push(settings) })),
  });
  await restore({ ...session, release: { ...session.release, service: { ...service, driver } } }, newest);
  expect(restored).toEqual([original]);
}, 60_000);

test('a backup is refused once a conversion has begun, and not before', async () => {
  const rules: ServiceRules = {
    ...simRules(),
    versionPath: (from, to) =>
      from === to ? { kind: 'allowed' } : { kind: 'refused', because: 'format', converts: 'Slow.' },
  };
  const scenario = new Scenario({ seed: 11, nodes: 3, running: '2', rules });
  scenario.world.service.versionsBefore.set('ami-3', '2');
  const planned = await scenario.plan('upgrade', scenario.release('3', { convertsFrom: '2' }));
  await scenario.runOnce(planned.kind === 'planned' ? planned.plan : null);
  const entries = await scenario.world.journal.read(0);
  const begins = entries.findIndex(({ fact }) => 'step' in fact && fact.step === 'convert-data');
  const { session } = new BackupAccount();
  await recordRun(session, entries.slice(0, begins));
  await backUp(session);
  await recordRun(session, entries.slice(0, begins + 1));
  await expect(backUp(session)).rejects.toMatchObject({ reasons: ['under-way'] });
}, 60_000);

test('a downloaded snapshot is stored and read in pieces, and its file is released', async () => {
  const data = Buffer.from('customer data');
  const file = {
    isOpen: true,
    size: data.byteLength,
    read: (at: number, length: number) => Promise.resolve(data.subarray(at, at + length)),
    [Symbol.asyncDispose]: () => Promise.resolve(void (file.isOpen = false)),
  };
  const { session } = new BackupAccount({ method: 'snapshot', download: () => Promise.resolve(file) });
  const { snapshot, stream } = await readBackup(session, await backUp(session));
  expect([snapshot.byteLength, stream && (await buffer(stream())), file.isOpen]).toEqual([0, data, false]);
});

test('a snapshot must fit the quota, and twice on the volume', async () => {
  const { session } = new BackupAccount();
  const manifest: BackupManifest = {
    ...(await backUp(session)),
    service: 'etcd',
    data: { kind: 'snapshot', bytes: 5 * 2 ** 30 },
  };
  const check = (serviceSettings: Record<string, number>, volumeGiB: number) => () =>
    refuseIncompatible(
      { ...session, release: { ...session.release, service: etcd, serviceSettings } },
      { manifest },
      { serviceVersion: manifest.serviceVersion, volumeGiB },
    );
  const large = { 'quota-backend-bytes': 8 * 2 ** 30 };
  expect(check({}, 12)).toThrow('quota-backend-bytes');
  expect(check(large, 8)).toThrow('12 GiB');
  expect(check(large, 12)).not.toThrow();
});
