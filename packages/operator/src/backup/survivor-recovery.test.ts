import { PutObjectCommand } from '@aws-sdk/client-s3';
import { S3RestoreJournal } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { readUnfinishedRestore } from '../state/restore-record.js';
import { admitSession } from '../provisioned/session/admit-session.js';
import { recordsLocation, recordsOf } from '../provisioned/session/cluster-session.js';
import type { FailingAccount } from '../testing/failing-account.js';
import { stateKey } from '../testing/recorded-session.js';
import { createAccount, newest, nodes, positions, readNext, takeBackup } from '../testing/recovery-setup.js';
import { abandonRestore, restore } from '../testing/backup-commands.js';
import { timeId } from './upgrade-copies.js';

const recover = ({ session }: FailingAccount, id?: string) =>
  restore(session, { ...newest, id, fromSurvivor: true });

function record({ session }: FailingAccount, entry: object) {
  const usual = {
    restore: 'restore-1',
    backup: { environment: 'prod', id: 'survivor' },
    stage: 'prepare',
    by: 'ada',
    at: '',
  } as const;
  return new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record({ ...usual, ...entry });
}

/** A recovery that has begun with the survivors consul-1 and consul-3, as one of five nodes can. */
async function beginWithTwo(first: number, third: number) {
  const account = await createAccount(first, null, third);
  await record(account, { recovery: { survivors: ['consul-1', 'consul-3'] } });
  return account;
}

test('status offers the survivor first, and its own data is replaced last', async () => {
  const account = await createAccount(9, null, null);
  expect(await readNext(account)).toBe('restore --from-survivor');
  await recover(account);
  expect(positions(account)).toEqual([9, 9, 9]);
  expect(account.steps.findLast((step) => step.startsWith('load'))).toBe('load i-1');
  expect(await readNext(account)).toBeUndefined();
});

test.each([
  [9, 10],
  [10, 9],
])('the more advanced survivor wins, and survivors run one at a time: %i and %i', async (first, third) => {
  const account = await beginWithTwo(first, third);
  await recover(account);
  expect(positions(account)).toEqual([10, 10, 10]);
  expect(account.steps.slice(6, 10)).toEqual(['start i-1', 'stop i-1', 'start i-3', 'stop i-3']);
});

test('no volume is changed before every snapshot is complete', async () => {
  const account = await createAccount(9, null, null);
  account.snapshotState = 'error';
  await expect(recover(account)).rejects.toThrow('"error"');
  expect(account.steps).toEqual(['stop i-1', 'stop i-2', 'stop i-3', 'snapshot', 'snapshot', 'snapshot']);
});

test('an unreadable survivor is named, and only the operator can pass it over', async () => {
  const account = await beginWithTwo(9, 10);
  account.unreadable.add('consul-3');
  await expect(recover(account)).rejects.toThrow(/consul-3 could not be read[^]*--from-survivor consul-1/);
  expect(positions(account)).toEqual([9, undefined, 10]);
  account.unreadable.clear();
  await recover(account, 'CONSUL-1');
  expect(positions(account)).toEqual([9, 9, 9]);
});

test('a backup that is ahead of the survivor is proposed instead', async () => {
  const account = await createAccount(4, null, null);
  await expect(recover(account)).rejects.toThrow(/Backup \S+ loses fewer writes/);
  await abandonRestore(account.session);
  expect(await readNext(account)).toBe('restore --from-survivor');
  await restore(account.session, newest);
  expect(positions(account)).toEqual([5, 5, 5]);
});

test('a majority that keeps failing is recovered only if its data is damaged', async () => {
  const account = await createAccount(9, 9, 9);
  const failWith = (error: string) => {
    for (const node of ['consul-2', 'consul-3']) {
      account.findMachine(node).isServing = false;
      account.errors.set(node, error);
    }
  };
  failWith('invalid config key x');
  await expect(recover(account)).rejects.toMatchObject({ reasons: ['recovery-refused'] });
  failWith('Failed to start Raft: invalid database');
  expect(await readNext(account)).toBe('restore --from-survivor');
  await recover(account);
});

test('if every member reports damage, one that the operator names is still a source', async () => {
  const account = await createAccount(9, 8, 7);
  for (const node of nodes) {
    account.findMachine(node).isServing = false;
    account.errors.set(node, 'Failed to start Raft: invalid database');
  }
  await expect(recover(account)).rejects.toThrow('--from-survivor NODE');
  await recover(account, 'consul-2');
  expect(positions(account)).toEqual([8, 8, 8]);
});

test('a backup from before the last restore is not compared', async () => {
  const account = await createAccount(4, null, null);
  for (const stage of ['start', 'done']) await record(account, { stage, at: '2100-01-01T00:00:00Z' });
  await recover(account);
  expect(positions(account)).toEqual([4, 4, 4]);
});

test('an unreachable survivor is named before the confirmation, and read on a new instance', async () => {
  const account = await createAccount(9, null, null);
  account.findMachine('consul-1').isReachable = false;
  const said: string[] = [];
  const session = { ...account.session, say: (line: string) => void said.push(line) };
  await expect(
    restore(session, { ...newest, fromSurvivor: true, confirm: () => Promise.resolve(false) }),
  ).rejects.toMatchObject({ kind: 'declined' });
  expect(said.join('\n')).toContain('i-1 of consul-1 is unreachable');
  expect([account.steps, account.machines.length]).toEqual([[], 3]);
  await recover(account);
  expect([positions(account), account.findMachine('i-1').state]).toEqual([[9, 9, 9], 'terminated']);
});

test.each<[string, (account: FailingAccount) => unknown, string | undefined, string]>([
  [
    'the members only time out',
    (account) => Object.assign(account, { isSlow: true }),
    undefined,
    'recovery-refused',
  ],
  ['the cluster has a quorum', () => undefined, 'consul-1', 'recovery-refused'],
  [
    'a repair would lose nothing',
    (account) => account.shutDown('consul-2', 'terminated'),
    undefined,
    'recovery-refused',
  ],
  [
    'no instance is reachable',
    ({ machines }) => machines.map((one) => (one.isReachable = false)),
    'consul-1',
    'member-unhealthy',
  ],
  [
    'a restore is unfinished',
    (account) => record(account, { stage: 'load' }),
    undefined,
    'restore-unfinished',
  ],
])('a recovery is refused if %s', async (_, arrange, node, reason) => {
  const account = await createAccount(9, 9, null);
  await arrange(account);
  await expect(recover(account, node)).rejects.toMatchObject({ reasons: [reason], exitCode: 4 });
  expect(account.steps).toEqual([]);
});

test('the source cannot change once loading has begun', async () => {
  const account = await beginWithTwo(9, 10);
  account.onStep = (step) => step !== 'load i-2';
  await expect(recover(account)).rejects.toMatchObject({ exitCode: 3, next: 'npx infra-v1 status' });
  expect(account.contents.get('consul-3')?.history).toBe('original');
  await expect(recover(account, 'consul-1')).rejects.toMatchObject({ exitCode: 4 });
  await abandonRestore(account.session);
  account.onStep = () => true;
  await recover(account);
  expect(positions(account)).toEqual([10, 10, 10]);
});

test('a restore does not replace an instance that is merely unreachable', async () => {
  const account = await createAccount(9, 9, 9);
  account.findMachine('consul-3').isReachable = false;
  await expect(restore(account.session, newest)).rejects.toMatchObject({
    reasons: ['member-unhealthy'],
    next: 'npx infra-v1 status',
  });
  expect([account.steps, account.machines.length]).toEqual([[], 3]);
});

test('a restore that was abandoned while loading blocks repairs, backups and recoveries until another has loaded', async () => {
  const account = await createAccount(9, 9, 9);
  const { session } = account;
  account.onStep = (step) => step !== 'load i-3';
  const refusal = { reasons: ['restore-unfinished'] };
  await expect(restore(session, newest)).rejects.toMatchObject(refusal);
  await abandonRestore(session);
  account.onStep = (step) => !step.startsWith('verify');
  await expect(restore(session, newest)).rejects.toMatchObject({ reasons: ['backup-incompatible'] });
  await expect(admitSession(session, 'replace')).rejects.toMatchObject(refusal);
  await expect(takeBackup(account)).rejects.toMatchObject(refusal);
  await expect(recover(account)).rejects.toMatchObject(refusal);
  expect(await readNext(account)).toBe('backup list');
  account.onStep = () => true;
  await restore(session, newest);
  await admitSession(session, 'replace');
});

test('a new instance does not start its member on the old data', async () => {
  const account = await createAccount(9, 9, 9);
  account.shutDown('consul-3', 'terminated');
  account.onStep = (step) => !step.startsWith('verify');
  await expect(restore(account.session, newest)).rejects.toMatchObject({ reasons: ['backup-incompatible'] });
  expect(account.findMachine('consul-3')).toMatchObject({ id: 'i-4', isServing: false });
});

test('if a volume is deleted after the members have started, they are not loaded again', async () => {
  const account = await createAccount(9, 9, 9);
  await record(account, { stage: 'finish', recovery: { survivors: nodes } });
  account.volumes.delete('vol-0c');
  await expect(recover(account)).rejects.toMatchObject({ next: 'npx infra-v1 restore --abandon' });
});

test('a recovery whose members have started shuts down no unreachable instance', async () => {
  const account = await createAccount(9, 9, 9);
  await record(account, { stage: 'finish', recovery: { survivors: nodes } });
  account.findMachine('consul-2').isReachable = false;
  await expect(recover(account)).rejects.toMatchObject({ reasons: ['member-unhealthy'] });
  expect(account.machines).toHaveLength(3);
});

test('a recovery is refused if another has run during the prompt', async () => {
  const account = await createAccount(9, null, null);
  const request = { ...newest, fromSurvivor: true, confirm: () => recover(account).then(() => true) };
  await expect(restore(account.session, request)).rejects.toMatchObject({ reasons: ['under-way'] });
});

test('a candidate whose data directory turns out to be empty is passed over', async () => {
  const account = await beginWithTwo(9, 10);
  account.loseData('consul-3');
  await recover(account);
  expect(account.steps.slice(6, 9)).toEqual(['start i-1', 'stop i-1', 'snapshot']);
});

test('a restore that has created its cluster stays unfinished if its preparation fails', async () => {
  const account = await createAccount(0, 0, 0);
  await record(account, { stage: 'create', backup: { environment: 'prod', id: timeId(account.now) } });
  account.onStep = () => false;
  await expect(restore(account.session, newest)).rejects.toThrow('No data was replaced');
  expect(await readUnfinishedRestore(recordsOf(account.session))).toMatchObject({ stage: 'prepare' });
});

test('abandoning a load that a released version began blocks repairs too', async () => {
  const account = await createAccount(9, 9, 9);
  await record(account, { stage: 'load' });
  await abandonRestore(account.session);
  expect(await readNext(account)).toBe('backup list');
});

test('the recovery of a destroyed cluster is abandoned instead of resumed', async () => {
  const account = await beginWithTwo(9, 10);
  const { session } = account;
  for (const node of nodes) account.shutDown(node, 'terminated');
  const Body = JSON.stringify({ version: 4, outputs: {}, resources: [] });
  await session.clients.s3.send(new PutObjectCommand({ Bucket: session.stateBucket, Key: stateKey, Body }));
  await expect(restore(session, newest)).rejects.toMatchObject({ next: 'npx infra-v1 restore --abandon' });
  await abandonRestore(session);
});
