import { breakNode } from '@moult/rolling-upgrade/simulator';
import { CommandFailed, requireCapability } from '@moult/service';
import { expect, test, vi } from 'vitest';
import * as ssh from '../provisioned/rollout/open-ssh.js';
import { stateKey, terraformState } from '../testing/recorded-session.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import {
  createUpgradedCluster,
  readVersions,
  runUntil,
  terminateInstances,
} from '../testing/unfinished-operations.js';

/** A cluster whose definition has the next version, from which no rollback leads back. */
function createIrreversibleUpgrade(): SimulatedOperator {
  const operator = new SimulatedOperator();
  vi.spyOn(operator.service.definition, 'rules').mockReturnValue(operator.scenario.rules);
  operator.edit({ version: '2' });
  return operator;
}

/** Watches the service's part of each backup. */
function watchBackups({ service }: SimulatedOperator) {
  const support = requireCapability(service.definition, 'backup');
  if (support.method !== 'snapshot') throw new Error('the service saves no snapshots');
  return vi.spyOn(support, 'save');
}

function failBackups(operator: SimulatedOperator) {
  return watchBackups(operator).mockRejectedValue(CommandFailed.of('member-unhealthy', 4, 'No leader.'));
}

async function listBackups(operator: SimulatedOperator): Promise<unknown> {
  const all = (await operator.run('backup list')).result as readonly { readonly copy?: true }[];
  return all.filter(({ copy }) => copy !== true);
}

test('a plain apply of an upgrade that cannot be rolled back stores a backup of the old version', async () => {
  const operator = createIrreversibleUpgrade();
  expect((await operator.run('plan')).said).toContain('a backup is stored before any node is replaced');
  expect(await operator.run('apply')).toMatchObject({ exitCode: 0 });
  expect(await listBackups(operator)).toMatchObject([{ serviceVersion: '1' }]);
});

test.each([
  ['an upgrade that can be rolled back', { version: '2' }, 0],
  ['larger volumes', { volume: { type: 'gp3', sizeGiB: 500 } }, 0],
  ['a resize', { nodes: 5 }, 1],
])('the number of backups before %s', async (_, edit, count) => {
  const operator = new SimulatedOperator(3, 5);
  operator.edit(edit as never);
  expect(await operator.run('apply')).toMatchObject({ exitCode: 0 });
  expect(await listBackups(operator)).toHaveLength(count);
});

test('a shrink stores a backup too', async () => {
  const operator = new SimulatedOperator(5, 5);
  operator.edit({ nodes: 3 });
  expect(await operator.run('apply')).toMatchObject({ exitCode: 0 });
  expect(await listBackups(operator)).toHaveLength(1);
});

test('a failed backup replaces no node, and names the option that declines it', async () => {
  const operator = createIrreversibleUpgrade();
  const save = failBackups(operator);
  for (let attempt = 1; attempt <= 2; attempt += 1) {
    const { said, ...end } = await operator.run('apply');
    expect(end.exitCode).not.toBe(0);
    expect(said).toMatch(/No leader[^]*--no-backup/);
  }
  expect([...operator.scenario.world.effects]).toEqual([]);

  save.mockClear();
  expect(await operator.run('apply --no-backup')).toMatchObject({ exitCode: 0 });
  expect(save).not.toHaveBeenCalled();
  expect(operator.prompts.at(-1)).toContain('no backup is taken');
});

test.each(['1', '2'])('the first apply, to version %s, tries its failed backup again', async (version) => {
  const operator = createIrreversibleUpgrade();
  operator.edit({ version, instanceType: 'm7i.large' });
  operator.account.store.objects.delete('moult/prod/consul/definition.json');
  const save = failBackups(operator);
  for (let attempt = 1; attempt <= 2; attempt += 1)
    expect(await operator.run('apply')).toMatchObject({ exitCode: 4 });
  expect(save).toHaveBeenCalledTimes(2);
  expect([...operator.scenario.world.effects]).toEqual([]);
});

test('a failed backup before a resize blocks no repair', async () => {
  const operator = new SimulatedOperator(3, 5);
  operator.edit({ nodes: 5 });
  failBackups(operator);
  expect((await operator.run('apply')).said).toContain('--no-backup');
  breakNode(operator.scenario, 'kv-2', 'terminated');
  expect(await operator.run('repair')).toMatchObject({ exitCode: 0 });
  expect(await readVersions(operator)).toHaveLength(3);
});

test('the backup before a resize opens SSH, which does not make the plan stale', async () => {
  const operator = new SimulatedOperator(3, 5);
  operator.edit({ nodes: 5 });
  const open = vi.spyOn(ssh, 'openSsh').mockImplementation(() => {
    const { stack } = operator.terraform;
    const choices = stack.choices && { ...stack.choices, operatorCidr: '203.0.113.9/32' };
    operator.account.store.objects.set(stateKey, terraformState({ ...stack, ...(choices && { choices }) }));
    return Promise.resolve();
  });
  const save = watchBackups(operator);
  expect(await operator.run('apply')).toMatchObject({ exitCode: 0 });
  expect(open).toHaveBeenCalledBefore(save);
});

test('a stale plan of a resize takes no backup', async () => {
  const operator = new SimulatedOperator(3, 5);
  operator.edit({ nodes: 5 });
  operator.onPrompt = () => operator.run('replace kv-2');
  expect(await operator.run('apply')).toMatchObject({ reasons: ['stale-plan'] });
  expect(await listBackups(operator)).toEqual([]);
});

test.each([
  ['kv-2', 'apply', 1],
  ['kv-1', 'apply', 1],
  ['kv-2', 'apply --backup', 2],
])('after an abort and the loss of %s, %s leaves %i backups', async (node, line, count) => {
  const operator = createIrreversibleUpgrade();
  await runUntil(operator, 'apply', 'retire-old');
  await operator.run('abort');
  expect(await readVersions(operator)).toEqual(['2', '1', '1']);
  breakNode(operator.scenario, node, 'terminated');
  expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
  expect(await listBackups(operator)).toHaveLength(count);
  expect(operator.prompts.at(-1)).toContain(count === 1 ? 'has already begun' : 'a backup is stored');
});

test('the confirmation says that kept data gets an irreversible step without a backup', async () => {
  const operator = createIrreversibleUpgrade();
  Reflect.deleteProperty(operator.service.definition, 'finalization');
  for (let attempt = 1; attempt <= 2; attempt += 1) {
    terminateInstances(operator);
    expect(await operator.run('apply')).toMatchObject({ exitCode: 0 });
  }
  expect(operator.prompts).toEqual([
    'Apply this to prod? This cannot be undone, and no backup is taken: no instance is running.',
    'Apply this to prod?',
  ]);
});

test('a resumed run takes no backup', async () => {
  const operator = createIrreversibleUpgrade();
  const save = watchBackups(operator);
  await runUntil(operator, 'apply', 'retire-old');
  expect(await operator.run('apply')).toMatchObject({ exitCode: 0 });
  expect(save).toHaveBeenCalledOnce();
});

test.each(['repair', 'apply', 'replace kv-2'])('%s of a failed node takes no backup', async (line) => {
  const operator = createIrreversibleUpgrade();
  await operator.run('apply --no-backup');
  breakNode(operator.scenario, 'kv-2', 'terminated');
  expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
  expect(await listBackups(operator)).toEqual([]);
});

test('a throwaway environment takes no backup', async () => {
  const operator = createIrreversibleUpgrade();
  Object.assign(operator.account.session, {
    lifetime: { kind: 'throwaway', expires: '2030-01-01T00:00:00Z' },
  });
  for (const line of ['apply', 'finalize']) expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
  expect(await listBackups(operator)).toEqual([]);
  expect(operator.prompts.at(-1)).toContain('no backup is taken: the environment is throwaway');
});

test('the confirmations say so if Moult cannot back up the service', async () => {
  const operator = createIrreversibleUpgrade();
  Reflect.deleteProperty(operator.service.definition, 'backup');
  for (const line of ['apply', 'finalize']) expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
  const warning = expect.stringContaining('no backup is taken: Moult cannot back up') as string;
  expect(operator.prompts).toEqual([warning, warning]);
});

test.each([
  ['finalize', ['1']],
  ['finalize --no-backup', []],
])('%s saves these formats of the data', async (line, formats) => {
  const operator = await createUpgradedCluster();
  const saved: string[] = [];
  watchBackups(operator).mockImplementation(() => {
    saved.push(operator.service.format);
    return Promise.resolve(Buffer.from('data'));
  });
  expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
  expect(saved).toEqual(formats);
});

test('a finalization does not begin if its backup fails, and a resumed one takes none', async () => {
  const operator = await createUpgradedCluster();
  const save = watchBackups(operator).mockRejectedValueOnce(
    CommandFailed.of('member-unhealthy', 4, 'No leader.'),
  );
  expect((await operator.run('finalize')).said).toContain('--no-backup');
  expect((await operator.run('status')).status?.unfinished).toEqual([]);

  await runUntil(operator, 'finalize', 'finalize');
  save.mockClear();
  expect(await operator.run('finalize')).toMatchObject({ exitCode: 0 });
  expect(save).not.toHaveBeenCalled();
});
