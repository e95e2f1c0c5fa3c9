import { expect, test } from 'vitest';
import { readUnfinishedRestore } from '../state/restore-record.js';
import { secretsOf, recordsOf } from '../provisioned/session/cluster-session.js';
import { archiveKey, ensureArchiveKey, openBackupKeys } from '../provisioned/stack/archive.js';
import { ArchiveAccount } from '../testing/archive-account.js';
import { BackupAccount } from '../testing/backup-account.js';
import { newest } from '../testing/recovery-setup.js';
import { parsePointInTime } from './point-in-time.js';
import { restore } from '../testing/backup-commands.js';

const now = new Date('2026-06-01T00:00:00Z');
const request = { ...newest, to: '2026-01-31 15:05+01' };

/** A cluster whose recovery reports these states in turn, and then stays in the last one. */
async function createAccount(...states: string[]) {
  return Object.assign(await ArchiveAccount.create(), { states });
}

test.each([
  [' 2026-01-31t14:05z\r\n', '2026-01-31T14:05:00Z'],
  ['2026-01-31 00:05:01.123456+01', '2026-01-30T23:05:01.123456Z'],
  ['2026-01-31 14:05:01.5 UTC', '2026-01-31T14:05:01.5Z'],
  ['2026-01-31T14:05:00-0330', '2026-01-31T17:35:00Z'],
])('%j is the time %s', (given, time) => {
  expect(parsePointInTime(given, now)).toBe(time);
});

test.each(['', '2026-01-31 14:05', '2026-02-30T14:05Z', '2026-01-31T14:05Z; id', '2026-06-01T00:01Z'])(
  '%j is refused as a time',
  (given) => {
    expect(() => parsePointInTime(given, now)).toThrow(/its offset|the future/);
  },
);

test('a time that the archive does not reach stops no member', async () => {
  const { session, steps } = await createAccount('working 1', 'failed it ends early');
  await expect(restore(session, request)).rejects.toThrow(/No data was replaced.*it ends early/);
  expect(steps).toEqual(['working 1', 'failed it ends early']);
  expect(await readUnfinishedRestore(recordsOf(session))).toBeNull();
});

test('a recovered copy that fails its check stops no member', async () => {
  const account = await createAccount('done well');
  account.check = 'failed shop is half dropped';
  await expect(restore(account.session, request)).rejects.toThrow(/No data was replaced.*half dropped/);
  expect(account.steps).toEqual(['done well', 'failed shop is half dropped']);
});

test('a follower recovers and checks the data once, also if the roles change', async () => {
  const account = await createAccount('done well');
  account.follower = 'i-3';
  account.onStep = () => (account.follower = 'i-1');
  await restore(account.session, request);
  expect(account.seed).toBe('i-3');
  expect(account.steps.filter((step) => step === 'done intact')).toHaveLength(1);
});

test('an interrupted restore resumes with its time, and refuses another', async () => {
  const account = await createAccount('working 1', 'done well');
  const { session, steps } = account;
  account.onStep = (step) => step !== 'load i-2';
  await expect(restore(session, request)).rejects.toMatchObject({ reasons: ['restore-unfinished'] });
  account.onStep = () => true;
  await expect(restore(session, { ...request, to: '2026-01-01T00:00Z' })).rejects.toMatchObject({
    reasons: ['restore-unfinished'],
  });
  await restore(session, newest);
  expect(steps.filter((step) => step.startsWith('load')).join()).toBe(
    'load i-1,load i-2,load i-1,load i-2,load i-3',
  );
});

test('a time needs an archive, and no other source', async () => {
  const { session, steps } = new BackupAccount();
  await expect(restore(session, request)).rejects.toMatchObject({ reasons: ['not-supported'] });
  await expect(restore(session, { ...request, id: 'backup' })).rejects.toMatchObject({
    reasons: ['invalid-input'],
  });
  expect(steps).toEqual([]);
});

test('either copy of the key restores the other', async () => {
  const { session } = await createAccount();
  for (const store of [secretsOf(session).nodes, openBackupKeys(session)]) {
    const key = await store.read([archiveKey]);
    await store.delete([archiveKey]);
    await ensureArchiveKey(session);
    expect(await store.read([archiveKey])).toEqual(key);
  }
});
