import { isDeepStrictEqual } from 'node:util';
import { DescribeSnapshotsCommand } from '@aws-sdk/client-ec2';
import { PutObjectCommand } from '@aws-sdk/client-s3';
import { S3RestoreJournal } from '@moult/aws/internal';
import { expect, test, vi } from 'vitest';
import { openLease } from '../state/lease.js';
import { assignCommand } from '../provisioned/session/admit-session.js';
import { recordsLocation, recordsOf } from '../provisioned/session/cluster-session.js';
import { withClusterLease } from '../provisioned/stack/with-cluster-lease.js';
import { BackupAccount } from '../testing/backup-account.js';
import { stateKey, terraformState } from '../testing/recorded-session.js';
import { description } from '../testing/test-session.js';
import { backUpBeforeChange } from './backup.js';
import { restore } from '../testing/backup-commands.js';
import { backupsOf, deleteBackups } from './stored-backups.js';
import { runCommand, admitStep } from '../testing/run-commands.js';
import { backupCommand } from '../commands/backup/index.js';
import type { CommandRequest } from '../commands/backup/index.js';

const hourMs = 3_600_000;
const ownerTags = ['tag:moult:cluster', 'tag:moult:environment'];
const confirm = () => Promise.resolve(true);

const run = ({ session }: Pick<BackupAccount, 'session'>, request: CommandRequest = {}) =>
  runCommand(backupCommand, session, request, confirm);
const stored = async ({ session }: BackupAccount) => (await backupsOf(session).list()).complete;
const other = ({ session }: BackupAccount) => ({ ...session, holder: 'grace' });
const leaseOf = ({ session }: BackupAccount) => openLease(recordsOf(session), Date.now);
const pass = (account: BackupAccount, ms: number) => (account.now = new Date(account.now.getTime() + ms));

/** Runs `work` once, when the next backup has first read the state of its snapshots. */
function duringWait({ session }: BackupAccount, work: () => unknown): void {
  const client = session.clients.ec2Reads as unknown as { send: (command: object) => Promise<object> };
  const { send } = client;
  client.send = async (command) => {
    const answer = await send(command);
    if (!(command instanceof DescribeSnapshotsCommand)) return answer;
    // Observations of the cluster filter snapshots by more than their owner.
    if (!isDeepStrictEqual(command.input.Filters?.map(({ Name }) => Name).sort(), ownerTags)) return answer;
    client.send = send;
    await work();
    return answer;
  };
}

/** Makes `ms` pass whenever the session reads its clock. */
function withFastClock(account: BackupAccount, ms: number, say = account.session.say) {
  return { session: { ...account.session, say, now: () => pass(account, ms) } };
}

function writeState({ session }: BackupAccount, Body: string): Promise<unknown> {
  return session.clients.s3.send(new PutObjectCommand({ Bucket: session.stateBucket, Key: stateKey, Body }));
}

test('a repair can take the lease while the snapshot completes, and verification holds it again', async () => {
  const account = new BackupAccount();
  const repair = vi.fn(() => Promise.resolve());
  duringWait(account, () => withClusterLease(assignCommand(other(account), 'replace'), repair));
  const holders: Promise<string | null>[] = [];
  account.onStep = () => holders.push(leaseOf(account).holder());
  await run(account);
  expect(repair).toHaveBeenCalledOnce();
  expect(await Promise.all(holders)).toEqual(account.steps.map(() => account.session.holder));
  expect(await stored(account)).toHaveLength(1);
});

test('a backup waits for the command that holds the lease, and is then stored', async () => {
  const account = new BackupAccount();
  const lease = leaseOf(account);
  let release = (): unknown => undefined;
  duringWait(account, async () => {
    const answer = await lease.acquire('grace', 60_000);
    if (answer.kind === 'held') release = () => lease.release(answer.held);
  });
  const onWait = vi.fn(() => release());
  const say = (line: string) => (line.includes('grace') ? onWait() : undefined);
  await run(withFastClock(account, 60_000, say));
  expect(onWait).toHaveBeenCalledOnce();
  expect(await stored(account)).toHaveLength(1);
}, 20_000);

test('a backup gives up if the lease stays taken, and apply goes no further', async () => {
  const account = new BackupAccount();
  duringWait(account, () => leaseOf(account).acquire('grace', 60_000));
  const { session } = withFastClock(account, 7 * hourMs);
  await expect(backUpBeforeChange(session, description)).rejects.toMatchObject({ reasons: ['busy'] });
  expect(await stored(account)).toEqual([]);
});

test('another backup and backup delete are refused while a snapshot completes', async () => {
  const account = new BackupAccount();
  await run(account);
  const id = (await stored(account))[0]?.id ?? '';
  pass(account, hourMs);
  const ends: unknown[] = [];
  duringWait(account, async () => {
    for (const request of [{}, { what: ['delete', id] }] as const)
      ends.push(await run({ session: other(account) }, request).catch((error: unknown) => error));
  });
  await run(account);
  expect(ends).toMatchObject([{ reasons: ['busy'] }, { reasons: ['busy'] }]);
  expect([(await stored(account)).length, account.snapshots.size]).toEqual([2, 2]);
});

test('no backup is stored if a released version has deleted its completed snapshot', async () => {
  const account = new BackupAccount();
  duringWait(account, () =>
    withClusterLease(admitStep(other(account)), ({ session }) => deleteBackups(session, [])),
  );
  await expect(run(account)).rejects.toThrow('was deleted');
  expect(await stored(account)).toEqual([]);
});

test('the wait ends if a pending snapshot is deleted', async () => {
  const account = new BackupAccount();
  account.snapshotState = 'pending';
  duringWait(account, () => account.snapshots.clear());
  await expect(run(withFastClock(account, hourMs))).rejects.toThrow('was deleted');
}, 20_000);

test('no backup is stored during a restore that began while its snapshot completed', async () => {
  const account = new BackupAccount();
  const { session } = account;
  const entry = { restore: 'restore-1', backup: { environment: 'prod', id: 'a' }, by: 'grace', at: '' };
  const journal = new S3RestoreJournal(session.clients.s3, recordsLocation(session));
  duringWait(account, () => journal.record({ ...entry, stage: 'load' }));
  await expect(run(account)).rejects.toMatchObject({ reasons: ['restore-unfinished'] });
  expect(await stored(account)).toEqual([]);
});

test('a backup has the time and the secrets of its snapshot, even if a restore has ended since', async () => {
  let password = 'old';
  const account = new BackupAccount({ secrets: () => Promise.resolve(new Map([['root', password]])) });
  await run(account);
  const at = pass(account, hourMs).toISOString();
  duringWait(account, async () => {
    pass(account, hourMs);
    await restore(other(account), { id: undefined, from: undefined, confirm });
    password = 'new';
  });
  await run(account);
  const newest = (await stored(account)).slice(1);
  expect(newest).toMatchObject([{ at }]);
  for (const one of newest)
    expect((await backupsOf(account.session).read(one)).saved.get('root')).toBe('old');
});

test('no backup is stored if the cluster was destroyed while its snapshot completed', async () => {
  const account = new BackupAccount();
  duringWait(account, () => writeState(account, JSON.stringify({ version: 4, outputs: {}, resources: [] })));
  await expect(run(account)).rejects.toMatchObject({ reasons: ['no-cluster'] });
  expect(await stored(account)).toEqual([]);
});

test('after a resize, a remaining node verifies the backup, and apply goes no further', async () => {
  const account = new BackupAccount();
  const resized = terraformState({ ...description, nodes: description.nodes.slice(1) });
  duringWait(account, () => writeState(account, resized));
  await expect(backUpBeforeChange(account.session, description)).rejects.toThrow('has changed');
  expect(account.steps.at(-1)).toBe('verify i-3');
  expect(await stored(account)).toHaveLength(1);
});

test('a backup that expired while its snapshot completed does not delete itself', async () => {
  const account = new BackupAccount();
  duringWait(account, () => pass(account, 25 * hourMs));
  await run(account, { keepDays: 1 });
  expect([(await stored(account)).length, account.snapshots.size]).toEqual([1, 1]);
});
