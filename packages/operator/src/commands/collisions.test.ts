import { S3RestoreJournal } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { recordsLocation } from '../provisioned/session/cluster-session.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { followAdvice } from '../testing/follow-advice.js';
import {
  createUpgradedCluster,
  interruptions,
  readVersions,
  runUntil,
  runUntilHalt,
} from '../testing/unfinished-operations.js';

const allOf = (version: string) => [version, version, version];

test('a halted rotation advises no rollback, and refuses one', async () => {
  const operator = await createUpgradedCluster();
  const halt = await runUntilHalt(operator, 'renew-certificates');
  expect(halt).toMatchObject({ exitCode: 3, next: 'status' });
  expect(halt.said + (await operator.run('status')).said).not.toMatch(/rollback/);
  expect(await operator.run('rollback')).toMatchObject({
    exitCode: 4,
    reasons: ['under-way', 'renewal-under-way'],
  });
  await followAdvice(operator, 'status');
  expect(await readVersions(operator)).toEqual(allOf('2'));
});

test('the advice after an aborted rotation keeps the version', async () => {
  const operator = await createUpgradedCluster();
  const { sickImages } = operator.scenario.world.service;
  await runUntil(operator, 'renew-certificates', 'start-service', () => void sickImages.add('ami-2'));
  expect(await operator.run('abort')).toMatchObject({ reasons: ['aborted', 'aborted-incomplete'] });
  sickImages.clear();
  const { cloud } = operator.scenario.world;
  for (const machine of cloud.machines.values()) if (machine.node === 'kv-2') cloud.end(machine);
  expect(await followAdvice(operator, 'status')).toEqual([
    'status: 0',
    'repair: 0',
    'status: 0',
    'renew-certificates: 0',
    'status: 0',
  ]);

  expect(await readVersions(operator)).toEqual(allOf('2'));
});

test('a restore that begins during the prompt of a rebuild refuses it', async () => {
  const operator = await createUpgradedCluster();
  operator.onPrompt = () => recordMixedRestore(operator);
  expect(await operator.run('replace kv-1 --rebuild')).toMatchObject({
    exitCode: 4,
    reasons: ['restore-unfinished'],
  });
  expect(operator.scenario.world.effects.get('rebuild-member')).toBeUndefined();
});

test('a rebuild that was planned before a restore does not begin after it', async () => {
  const operator = await createUpgradedCluster();
  operator.onPrompt = () => operator.run('restore');
  expect((await operator.run('replace kv-1 --rebuild')).reasons).toEqual(['other-plan']);
  expect(operator.scenario.world.effects.get('rebuild-member')).toBeUndefined();
});

test('a halted run beside a half-loaded restore is aborted without starting a member, and the restore then ends', async () => {
  const operator = await createUpgradedCluster();
  await runUntil(operator, 'replace kv-1', 'detach-volume');
  await recordMixedRestore(operator);
  const { effects } = operator.scenario.world;
  effects.clear();
  expect((await operator.run('restore')).next).toBe('abort');
  expect(await operator.run('abort')).toMatchObject({ exitCode: 3, next: 'restore' });
  expect(effects).toEqual(new Map());
  await followAdvice(operator, 'restore');
  expect(await readVersions(operator)).toEqual(allOf('2'));
});

test('a rotation does not complete an interrupted upgrade', async () => {
  const operator = new SimulatedOperator();
  operator.edit({ version: '2' });
  await runUntil(operator, 'apply', 'retire-old');
  expect(await operator.run('renew-certificates --reread')).toMatchObject({
    exitCode: 4,
    reasons: ['under-way'],
  });
  expect(await readVersions(operator)).toContain('1');
});

test('restoring a backup from before an unfinished finalization allows the rollback again', async () => {
  const operator = await createUpgradedCluster();
  await runUntil(operator, 'finalize', 'finalize');
  expect((await operator.run('rollback')).reasons).toEqual(['finalization-unfinished']);
  expect((await operator.run('restore')).exitCode).toBe(0);
  expect((await operator.run('rollback')).exitCode).toBe(0);
  expect(await readVersions(operator)).toEqual(allOf('1'));
});

test('a backup from after the beginning of a finalization leaves it unfinished', async () => {
  const operator = await createUpgradedCluster();
  await runUntil(operator, 'finalize', 'finalize');
  for (const line of ['backup', 'restore']) expect((await operator.run(line)).exitCode).toBe(0);
  expect((await operator.run('rollback')).reasons).toEqual(['finalization-unfinished']);
});

test('a shrink that is resumed exits with 0', async () => {
  const operator = new SimulatedOperator(5);
  operator.edit({ nodes: 3 });
  await runUntil(operator, 'apply', 'remove-member');
  expect(await operator.run('resume')).toMatchObject({ exitCode: 0 });
  expect(await readVersions(operator)).toEqual(allOf('1'));
});

/** Records a restore as an earlier version could, which did not check for a run under the lease. */
async function recordMixedRestore({ account: { session, store } }: SimulatedOperator): Promise<void> {
  const id = /backups\/([^/]+)\//.exec([...store.objects.keys()].join(' '))?.[1] ?? '';
  await new S3RestoreJournal(session.clients.s3, recordsLocation(session)).record({
    restore: 'restore-1',
    backup: { environment: 'prod', id },
    stage: 'load',
    mixed: true,
    by: 'ada',
    at: '2026-01-02T03:04:05.000Z',
  });
}

// With a backup, the command is admitted again before that. Without one, only its run is.
test.each(['apply', 'apply --no-backup'])(
  '%s does not finish a resize to another size that begins during its prompt',
  async (line) => {
    const operator = new SimulatedOperator(5, 7);
    operator.edit({ nodes: 7 });
    operator.onPrompt = () => {
      operator.edit({ nodes: 3 });
      return runUntil(operator, 'apply', 'remove-member');
    };
    expect(await operator.run(line)).toMatchObject({ exitCode: 4, reasons: ['resize-unfinished'] });
    expect(operator.terraform.stack.nodes).toHaveLength(5);
  },
);

test.each([false, true])(
  'an edited definition does not finish a repair that begins during its prompt (after a repair: %s)',
  async (wasRepaired) => {
    const operator = await createUpgradedCluster();
    if (wasRepaired) await operator.run('replace kv-1');
    const theirs = operator.definition;
    operator.edit({ clusterSettings: { limit: 3 } });
    operator.onPrompt = () => {
      operator.definition = theirs;
      return interruptions.repair(operator);
    };
    expect(await operator.run('apply')).toMatchObject({ exitCode: 4, reasons: ['under-way'] });
    expect(operator.service.steps).toEqual([]);
  },
);

test('an apply that rolls out the secrets of an aborted rotation is not rolled back', async () => {
  const operator = await createUpgradedCluster();
  await runUntil(operator, 'renew-certificates', 'retire-old');
  expect((await operator.run('abort')).next).toBe('renew-certificates');
  await runUntil(operator, 'apply', 'retire-old');
  expect((await operator.run('rollback')).reasons).toContain('renewal-under-way');
  await followAdvice(operator, 'status');
  expect(await readVersions(operator)).toEqual(allOf('2'));
});
