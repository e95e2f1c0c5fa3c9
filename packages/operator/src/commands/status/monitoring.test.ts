import { expect, test } from 'vitest';
import { describeExpiry } from '../../adopted/certificate-ends.js';
import { BackupAccount } from '../../testing/backup-account.js';
import { definedConsul } from '../../testing/defined-consul.js';
import { resolved } from '../../testing/definitions.js';
import { readReleaseStatus } from '../../testing/release-status.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { chooseBackupLimit, readMonitoring } from './monitoring.js';
import { runCommand } from '../../testing/run-commands.js';
import { backupCommand } from '../backup/index.js';

test('a backup is overdue if maxAge is set, and the newest is older or missing', async () => {
  const { session } = new BackupAccount();
  const [start, said] = [session.now().getTime(), [] as string[]];
  const after = (hours: number) => ({
    ...session,
    now: () => new Date(start + hours * 3_600_000),
    say: (line: string) => void said.push(line),
  });
  const read = async (hours: number, maxAge?: string) =>
    (await readMonitoring(after(hours), maxAge === undefined ? undefined : { maxAge })).backup;
  expect(await read(0)).toEqual({ id: null, at: null, ageSeconds: null, isOverdue: false });
  expect(await read(0, '2h')).toMatchObject({ isOverdue: true });
  const confirm = () => Promise.resolve(true);
  for (const hours of [0, 5]) await runCommand(backupCommand, after(hours), {}, confirm);
  expect(await read(7, '2h')).toMatchObject({ ageSeconds: 7_200, isOverdue: false });
  expect(await read(8, '2h')).toMatchObject({ ageSeconds: 10_800, isOverdue: true });
  expect(said.filter((line) => /^warning: .*maxAge/.test(line))).toHaveLength(2);
});

test('only production has a default limit, and only if Moult can back up its service', () => {
  const production = { ...definedConsul(resolved(), '.'), requireRehearsal: false };
  const { backup: _, ...withoutBackups } = production.service;
  const choose = (changes: Partial<typeof production>) => chooseBackupLimit({ ...production, ...changes });
  expect(choose({})).toEqual({ maxAge: '26h', isDefault: true });
  expect(choose({ environment: 'staging' })).toBeUndefined();
  expect(choose({ service: withoutBackups })).toBeUndefined();
  expect(choose({ access: { backup: { maxAge: false } } })).toBeUndefined();
  expect(choose({ access: { backup: { maxAge: '7d' } } })).toEqual({ maxAge: '7d' });
});

test('status reports production as overdue until its first backup', async () => {
  const operator = new SimulatedOperator();
  expect((await operator.run('status')).status?.backup?.isOverdue).toBe(true);
  await operator.run('backup');
  expect((await operator.run('status')).status?.backup?.isOverdue).toBe(false);
});

test("a ready-made release's status reports production as overdue until its first backup", async () => {
  const { account, service } = new SimulatedOperator();
  const release = { ...account.session.release, service: service.definition };
  const read = async () => (await readReleaseStatus({ ...account.session, release })).backup;
  expect(await read()).toMatchObject({ id: null, isOverdue: true });
  const confirm = () => Promise.resolve(true);
  await runCommand(backupCommand, { ...account.session, release }, {}, confirm);
  expect(await read()).toMatchObject({ isOverdue: false });
});

test('a part that cannot be read is null, and not empty', async () => {
  const { session } = new BackupAccount();
  const denied = { send: () => Promise.reject(new Error('denied')) } as never;
  const clients = { ...session.clients, s3: denied, ssm: denied };
  expect(await readMonitoring({ ...session, clients }, { maxAge: '1h' })).toEqual({
    backup: null,
    certificates: null,
  });
});

test('the days are negative as soon as a certificate has expired', () => {
  expect([999, 1_001].map((now) => describeExpiry('ca', 1_000, now).daysLeft)).toEqual([0, -1]);
});
