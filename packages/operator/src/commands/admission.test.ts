import { S3RestoreJournal } from '@moult/aws/internal';
import { expect, onTestFinished, test, vi } from 'vitest';
import { describeStep } from '@moult/service/internal';
import { admissionTable, operationKinds } from '../state/admit.js';
import { openLease } from '../state/lease.js';
import { clusterRecords, listRecords } from '../state/records.js';
import * as expiry from '../provisioned/rollout/expired-certificates.js';
import { recordsLocation, recordsOf } from '../provisioned/session/cluster-session.js';
import type { SimulatedOperator } from '../testing/simulated-operator.js';
import { followAdvice } from '../testing/follow-advice.js';
import {
  createUpgradedCluster,
  interruptions,
  readVersions,
  runUntil,
} from '../testing/unfinished-operations.js';
import { callDefined } from '../testing/simulated-callers.js';
import { execute } from './execute.js';
import { repairCommand } from './repair/index.js';

const prefix = 'moult/prod/consul/';

function setCell(
  command: keyof typeof admissionTable,
  kind: (typeof operationKinds)[number],
  verdict: string,
) {
  const [row, at] = [admissionTable[command], operationKinds.indexOf(kind)];
  const before = row[at];
  Object.assign(row, { [at]: verdict });
  onTestFinished(() => void Object.assign(row, { [at]: before }));
}

test.each([
  ['plan', 'plan'],
  ['create', 'repair'],
  ['replace', 'replace kv-1'],
  ['upgrade', 'apply'],
  ['restart', 'restart'],
  ['rollback', 'rollback'],
  ['pause', 'pause'],
  ['resume', 'resume'],
  ['abort', 'abort'],
  ['finalize', 'finalize'],
  ['switchover', 'switchover'],
  ['backup', 'backup'],
  ['restore', 'restore'],
  ['abandon-restore', 'restore --abandon'],
  ['rotate', 'renew-certificates'],
  ['rotate-passwords', 'renew-certificates --passwords'],
  ['reset-logins', 'renew-certificates --reset-logins'],
  ['enable-access', 'access enable'],
] as const)('refusing %s in its cell refuses the real command', async (command, line) => {
  const operator = await createUpgradedCluster();
  await interruptions['resize-cleanup'](operator);
  setCell(command, 'resize-cleanup', 'refused');
  expect(await operator.run(line)).toMatchObject({ exitCode: 4, reasons: ['resize-unfinished'] });
});

test.each([
  ['upgrade', 'restore', false],
  ['backup', 'restore', false],
  ['read', 'restore', true],
  ['upgrade', 'resize', false],
  [['upgrade', 'grow-volumes'], 'restore', false],
  [['upgrade', 'grow-volumes'], 'resize', true],
  [['upgrade', 'resize'], 'resize', true],
] as const)('a command that declares %j starts during a %s: %s', async (admission, kind, starts) => {
  const operator = await createUpgradedCluster(3, 5);
  await interruptions[kind](operator);
  const runProvisioned = vi.fn(() => Promise.resolve());
  const command = { ...repairCommand, admission, load: () => Promise.resolve({ runProvisioned }) };
  const ended = await execute(command, {}, callDefined(operator)).catch((error: unknown) => error);
  expect(ended).toMatchObject(starts ? { next: null } : { exitCode: 4 });
  expect(runProvisioned).toHaveBeenCalledTimes(starts ? 1 : 0);
});

test.each([
  ['finalize', 'upgrade', 'finalize', 'version-mismatch'],
  ['backup', 'restore', 'backup', 'member-unhealthy'],
] as const)('allowing %s during %s leaves no second guard', async (command, kind, line, ownRefusal) => {
  const operator = await createUpgradedCluster();
  await interruptions[kind](operator);
  setCell(command, kind, 'allowed');
  expect((await operator.run(line)).reasons).toEqual([ownRefusal]);
});

/** Records a restore just before the next lease is taken, by the engine or by a command. */
function beginRestoreAtLease({ account: { session, store }, scenario }: SimulatedOperator): void {
  const entry = { restore: 'r', backup: { environment: 'prod', id: 'b' }, stage: 'stop', by: 'ada', at: '' };
  const begin = () =>
    store.objects.set(`${prefix}journal/restore.json`, JSON.stringify({ version: 1, entries: [entry] }));
  const leases: { acquire: (holder: string, ms: number) => unknown }[] = [
    scenario.world.lease,
    Object.getPrototypeOf(openLease(recordsOf(session), Date.now)) as never,
  ];
  for (const lease of leases) {
    const { acquire } = lease;
    vi.spyOn(lease, 'acquire').mockImplementation(function (this: unknown, holder, ms) {
      begin();
      return acquire.call(this, holder, ms);
    });
  }
}

test.each([
  ['repair', null],
  ['replace kv-1', null],
  ['restart', null],
  ['rollback', null],
  ['finalize', null],
  ['backup', null],
  ['renew-certificates', null],
  ['renew-certificates --passwords', null],
  ['access enable', null],
  ['apply', 'upgrade'],
  ['apply', 'resize'],
  ['resume', 'upgrade'],
  ['abort', 'upgrade'],
  ['resume', 'settings'],
] as const)('%s (unfinished: %s) is admitted again under the lease', async (line, kind) => {
  const operator = await createUpgradedCluster(3, 5);
  if (kind !== null) await interruptions[kind](operator);
  const { effects } = operator.scenario.world;
  const [steps, { stack }] = [[...operator.service.steps], operator.terraform];
  effects.clear();
  beginRestoreAtLease(operator);
  expect(await operator.run(line)).toMatchObject({ exitCode: 4, reasons: ['restore-unfinished'] });
  expect([effects.size, operator.service.steps]).toEqual([0, steps]);
  expect(operator.terraform.stack).toBe(stack);
});

test('reading, pausing and requesting an abort work while another process holds the lease', async () => {
  const operator = await createUpgradedCluster();
  await interruptions.upgrade(operator);
  const { world } = operator.scenario;
  await openLease(recordsOf(operator.account.session), () => world.time.now).acquire('grace', 3_600_000);
  await world.lease.acquire('grace', 3_600_000);
  for (const line of ['status', 'outputs', 'journal', 'backup list', 'pause'])
    expect((await operator.run(line)).exitCode, line).toBe(0);
  expect((await operator.run('abort')).reasons).toEqual(['busy']);
  expect((await operator.run('status')).status?.situation).toBe('aborting');
});

test('a record that cannot be read refuses the commands that depend on it', async () => {
  const operator = await createUpgradedCluster();
  operator.account.store.objects.set(`${prefix}journal/restore.json`, '{');
  await expect(operator.run('replace kv-1')).rejects.toThrow('journal/restore.json');
  expect((await operator.run('outputs')).exitCode).toBe(0);
});

test('the run of a rotation is recognized without its purpose, as earlier versions record it', async () => {
  const operator = await createUpgradedCluster();
  await interruptions.rotation(operator);
  const { objects } = operator.account.store;
  const pointer = JSON.parse(String(objects.get(`${prefix}current.json`))) as object;
  expect(pointer).toMatchObject({ intent: 'upgrade', purpose: 'rotation' });
  objects.set(`${prefix}current.json`, JSON.stringify({ ...pointer, purpose: undefined }));
  expect(await operator.run('status')).toMatchObject({
    next: 'resume',
    status: { unfinished: [{ kind: 'rotation' }] },
  });
  expect((await operator.run('rollback')).reasons).toContain('renewal-under-way');
});

test('earlier versions can read the pointer again once the run of a rotation has ended', async () => {
  const operator = await createUpgradedCluster();
  await operator.run('renew-certificates');
  expect(JSON.parse(String(operator.account.store.objects.get(`${prefix}current.json`)))).toMatchObject({
    intent: 'upgrade',
    purpose: 'rotation',
  });
});

test.each(['upgrade', 'rollback', 'resize', 'rotation'] as const)(
  'a restore ends beside an unfinished %s, which an earlier version allowed',
  async (kind) => {
    const operator = await createUpgradedCluster(3, 5);
    const { session, store } = operator.account;
    if (kind === 'resize') operator.edit({ nodes: 5 });
    await (kind === 'resize' ? runUntil(operator, 'apply', 'launch') : interruptions[kind](operator));
    const id = /backups\/([^/]+)\//.exec([...store.objects.keys()].join(' '))?.[1] ?? '';
    const entry = {
      restore: 'r',
      backup: { environment: 'prod', id },
      stage: 'load',
      mixed: true,
      by: 'ada',
      at: '',
    } as const;
    await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record(entry);
    if (kind === 'resize') {
      expect((await operator.run('abort')).said).toContain('once you have terminated');
      const { cloud, time } = operator.scenario.world;
      for (const machine of cloud.machines.values()) if (machine.node > 'kv-3') cloud.end(machine);
      time.pass(60_000);
    }
    expect(await followAdvice(operator, 'status')).toContain('restore: 0');
    // The abandoned upgrade has left nodes that differ, so the advice finishes it.
    const version = kind === 'rollback' ? '1' : kind === 'upgrade' ? '3' : '2';
    expect(await readVersions(operator)).toEqual([version, version, version]);
  },
);

test('with expired certificates during a resize, status advises a command that the resize admits', async () => {
  const operator = await createUpgradedCluster(3, 5);
  operator.checks = {
    maintenance: { timeZone: 'UTC', windows: [{ days: ['sun'], start: '02:00', end: '03:00' }] },
  };
  operator.edit({ nodes: 5 });
  await operator.run('apply');
  vi.spyOn(expiry, 'adviseExpiry').mockResolvedValue({
    problems: ['expired'],
    next: describeStep('renew-certificates'),
  });
  expect((await operator.run('status')).status).toMatchObject({
    repair: { next: expect.stringContaining(' abort ') as string },
  });
});

test('every record that the operations write has a fate', async () => {
  const operator = await createUpgradedCluster(3, 5);
  for (const line of ['renew-certificates', 'restore', 'finalize']) await operator.run(line);
  await interruptions.settings(operator);
  await operator.run('resume');
  operator.edit({ nodes: 5 });
  await runUntil(operator, 'apply', 'add-member');
  await operator.run('abort');
  const names = [...operator.account.store.objects.keys()].flatMap((key) =>
    key.startsWith(prefix) ? [key.slice(prefix.length)] : [],
  );
  const omit = (known: readonly string[]) =>
    names.filter((name) => !known.some((one) => name.startsWith(one)));
  expect(names).toContain('resize-cleanup');
  expect(omit(clusterRecords.map(({ name }) => name))).toEqual([]);
  expect(omit([...listRecords('onDestroy', 'deleted'), 'backups/'])).toEqual(['lease.json']);
});
