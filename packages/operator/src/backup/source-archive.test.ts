import { PutObjectCommand } from '@aws-sdk/client-s3';
import { allows, type PolicyDocument } from '@moult/aws/internal';
import { type ArchiveSupport, type BackupSupport, requireCapability } from '@moult/service';
import { expect, test, vi } from 'vitest';
import { admitStep } from '../testing/run-commands.js';
import { runProvisioned } from '../commands/restore/run.js';
import { recordLoginEvent } from '../provisioned/logins/login-journal.js';
import { archiveKey, openBackupKeys } from '../provisioned/stack/archive.js';
import { ArchiveAccount } from '../testing/archive-account.js';
import { stateKey, terraformState } from '../testing/recorded-session.js';
import { newest } from '../testing/recovery-setup.js';
import { recordStage } from './restore-run.js';
import { abandonRestore, restore } from '../testing/backup-commands.js';

const time = '2026-01-31T14:05:00Z';
const request = { ...newest, from: 'live', to: time };

/** A cluster with an instance role. The environment `live` is gone, but has left the key of its archive. */
async function createAccount() {
  const account = await ArchiveAccount.create();
  const { session } = account;
  const state = JSON.parse(terraformState()) as { resources: object[] };
  const attributes = { id: 'nodes', name: 'nodes' };
  state.resources.push({ mode: 'managed', type: 'aws_iam_role', name: 'role', instances: [{ attributes }] });
  await session.clients.s3.send(
    new PutObjectCommand({ Bucket: session.stateBucket, Key: stateKey, Body: JSON.stringify(state) }),
  );
  await openBackupKeys(session, 'live').ensure(archiveKey, () => 'key of live');
  return account;
}

test("a copy can only read its source's archive, for a limited time, and loses that before a member stops", async () => {
  const account = await createAccount();
  const { session, steps } = account;
  Object.assign(session.release, { archive: undefined });
  await restore(session, request);
  expect(steps.slice(0, 5)).toEqual(['grant', 'done well', 'revoke', 'done intact', 'stop i-1']);
  expect(steps.lastIndexOf('grant')).toBe(0);
  const isAllowed = (action: string, path: string, hours = 0): boolean =>
    allows(JSON.parse(account.policy) as PolicyDocument, {
      action,
      resource: `arn:aws:s3:::${session.stateBucket}/moult/live/consul/${path}`,
      context: { 'aws:CurrentTime': new Date(account.now.getTime() + hours * 3_600_000).toISOString() },
    });
  expect(isAllowed('s3:GetObject', 'archive/wal')).toBe(true);
  expect(isAllowed('s3:GetObject', 'archive/wal', 2)).toBe(false);
  expect(isAllowed('s3:GetObject', 'definition.json')).toBe(false);
  expect(['s3:PutObject', 's3:DeleteObject'].filter((one) => isAllowed(one, 'archive/wal'))).toEqual([]);
});

test('a long recovery renews its permission, and loses it when it fails', async () => {
  const account = await createAccount();
  account.states = ['working 1', 'working 2', 'failed it ends early'];
  account.onStep = (step) => {
    if (step === 'working 2') account.now = new Date(account.now.getTime() + 600_000);
  };
  await expect(restore(account.session, request)).rejects.toThrow(/it ends early/);
  expect(account.steps.join()).toBe('grant,working 1,working 2,grant,failed it ends early,revoke');
});

test('abandoning a killed restore revokes its permission', async () => {
  const { session, steps } = await createAccount();
  await recordStage(session, { restore: 'restore-1', backup: { environment: 'live', id: time } }, 'prepare');
  await abandonRestore(session);
  expect(steps).toEqual(['revoke']);
});

test('a source without an archive, and nodes with an older image, are refused before any change', async () => {
  const account = await createAccount();
  const { session, steps } = account;
  await expect(restore(session, { ...request, from: 'other' })).rejects.toMatchObject({
    reasons: ['backup-not-found'],
  });
  account.isOldImage = true;
  await expect(restore(session, request)).rejects.toMatchObject({
    reasons: ['image-incompatible'],
    exitCode: 4,
  });
  expect(steps).toEqual([]);
});

test('a copy is not created from a pinned image that cannot read its source', async () => {
  const account = await createAccount();
  const { session, steps } = account;
  account.running = 0;
  const pinned = { imageId: 'ami-1', guestScripts: {} };
  const cluster = { environment: 'prod', service: session.release.service, hints: session.hints, pinned };
  const opened = { definition: cluster, session: admitStep(session), confirm: request.confirm };
  await expect(runProvisioned(opened as never, request)).rejects.toMatchObject({
    reasons: ['image-incompatible'],
  });
  expect(steps).toEqual([]);
});

test('the service learns whether it has restored a copy', async () => {
  const { session } = await createAccount();
  const repairLogins = vi.fn<BackupSupport['repairLogins']>(() => Promise.resolve());
  Object.assign(session.release.service.backup ?? {}, { repairLogins });
  for (const from of ['live', undefined]) await restore(session, { ...request, from });
  expect(repairLogins.mock.calls.map(([{ isCopy }]) => isCopy)).toEqual([true, false]);
});

test("the archive's loader learns whether it loads a copy, and only a copy prints what is disabled", async () => {
  const { session } = await createAccount();
  const buildLoadScript = vi.fn<ArchiveSupport['buildLoadScript']>(() => '#load');
  const backup = requireCapability(session.release.service, 'backup');
  Object.assign(backup, {
    archive: { ...backup.archive, buildLoadScript },
    describeCopy: () => Promise.resolve(['enable the feed;']),
  });
  for (const from of ['live', undefined]) {
    const isCopy = from !== undefined;
    const said: string[] = [];
    buildLoadScript.mockClear();
    await restore({ ...session, say: (line) => void said.push(line) }, { ...request, from });
    expect(buildLoadScript.mock.calls.map(([input]) => input.isCopy)).toEqual([isCopy, isCopy, isCopy]);
    expect(said.includes('enable the feed;')).toBe(isCopy);
  }
});

test("the archive's loader learns which logins its source has revoked", async () => {
  const { session } = await createAccount();
  const buildLoadScript = vi.fn<ArchiveSupport['buildLoadScript']>(() => '#load');
  const { service } = session.release;
  Object.assign(service.backup ?? {}, { archive: { ...service.backup?.archive, buildLoadScript } });
  const access = {
    isAsked: () => Promise.resolve(false),
    list: () => Promise.resolve([]),
    logins: { grantPrefix: 'grant-' },
  };
  Object.assign(service, { access });
  const live = { ...session, config: { ...session.config, environment: 'live' } };
  await recordLoginEvent(live, { kind: 'revoked', application: 'shop', logins: ['shop.1'] });
  await restore(session, request);
  expect(buildLoadScript.mock.lastCall?.[0].revokedLogins).toEqual(['shop.1']);
});
