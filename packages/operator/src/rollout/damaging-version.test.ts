import { expect, onTestFinished, test, vi } from 'vitest';
import { adoptedTarget } from '../adopted/adopted-target.js';
import type { Account } from '../adopted/cluster/account.js';
import { withDefinedChecks } from '../locate/adopted-guard.js';
import * as definitions from '../definition/load.js';
import { stackTarget } from '../provisioned/rollout/stack-target.js';
import { adoptedAccount } from '../testing/adopted-account.js';
import { recordedSession } from '../testing/recorded-session.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { terminateInstances } from '../testing/unfinished-operations.js';
import { refuseDamagingUpgrade } from './damaging-version.js';
import { admitStep } from '../testing/run-commands.js';

const damagedBy = (damaging: string) => (version: string) =>
  version === damaging ? { because: 'members diverge', instead: '3' } : undefined;

/** A plan for version 2, in a cluster whose members answer with version 1. */
function planChange(intent: string): never {
  const seen = { service: { members: [{ answer: { kind: 'answered', version: '1' } }] }, guests: [] };
  return { kind: 'planned', plan: { intent, serviceVersion: '2', moves: [], nodes: [] }, seen } as never;
}

/** A production cluster of version 1. */
function createOperator(damaging: string): SimulatedOperator {
  const operator = new SimulatedOperator();
  Object.assign(operator.service.definition, { findDataDamage: damagedBy(damaging) });
  return operator;
}

test('production is not upgraded to a version that damages data', async () => {
  const operator = createOperator('2');
  operator.edit({ version: '2' });
  for (const command of ['plan', 'apply'])
    expect(await operator.run(command)).toMatchObject({ exitCode: 4, reasons: ['unsafe-version'] });
  const { status } = await operator.run('status');
  expect(status?.nodes.map(({ version }) => version)).toEqual(['1', '1', '1']);
});

test('a cluster that runs such a version can be changed, repaired, upgraded and rolled back', async () => {
  const operator = createOperator('1');
  expect(await operator.run('renew-certificates')).toMatchObject({ exitCode: 0 });
  expect(await operator.run('replace kv-2')).toMatchObject({ exitCode: 0 });
  operator.edit({ version: '2' });
  expect(await operator.run('apply')).toMatchObject({ exitCode: 0 });
  expect(await operator.run('rollback')).toMatchObject({ exitCode: 0 });
});

test('data without instances is not started with such a version, and can still be repaired', async () => {
  const operator = createOperator('2');
  Reflect.deleteProperty(operator.service.definition, 'finalization');
  terminateInstances(operator);
  operator.edit({ version: '2' });
  for (const command of ['plan', 'apply'])
    expect(await operator.run(command)).toMatchObject({ exitCode: 4, reasons: ['unsafe-version'] });
  expect(operator.prompts).toEqual([]);
  expect(await operator.run('repair')).toMatchObject({ exitCode: 0 });
});

test.each(['repair', 'apply'])(
  '%s starts data without instances on the version that it has',
  async (line) => {
    const operator = createOperator('1');
    terminateInstances(operator);
    expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
  },
);

test('if no member responds, a plan is compared with the volumes, unless one has no tag', () => {
  const check =
    (...versions: readonly (string | undefined)[]) =>
    () => {
      const volumes = versions.map((version, at) => ({ id: String(at), history: 'initialised', version }));
      const plan = {
        intent: 'create',
        serviceVersion: '2',
        nodes: volumes.map(({ id }) => ({ volume: id })),
      };
      const planned = { kind: 'planned', plan, seen: { service: { members: [] }, cloud: { volumes } } };
      refuseDamagingUpgrade({ name: 'kv', findDataDamage: damagedBy('2') }, planned as never);
    };
  expect(check('1', '1')).toThrow('is refused in production');
  for (const allowed of [check('1', '2'), check('1', undefined), check()]) expect(allowed).not.toThrow();
});

test('a repair may bring back the only node that has reached such a version', async () => {
  const { session } = recordedSession();
  const service = { ...session.release.service, findDataDamage: damagedBy('2') };
  const production = { ...session, release: { ...session.release, service } };
  const check = (origin: object) =>
    stackTarget(admitStep(production), { origin } as never)
      .checkPlan(planChange('heal'))
      .catch((error: unknown) => error);
  expect(await check({})).toMatchObject({ reasons: ['unsafe-version'] });
  expect(await check({ keepsImage: true })).not.toMatchObject({ reasons: ['unsafe-version'] });
});

/** Checks the plan of an adopted cluster's upgrade from version 1 to a damaging one. */
function checkAdopted(account: Account, name: string): unknown {
  const opened = { service: { name: 'kv', findDataDamage: damagedBy('2') } };
  const session = { account, cluster: { name, nodes: [] }, opened };
  return adoptedTarget(session as never, {} as never).checkPlan(planChange('upgrade'));
}

test('an adopted cluster is production by its name or its definition', async () => {
  const refusal = expect.objectContaining({ reasons: ['unsafe-version'] }) as Error;
  const account = adoptedAccount();
  expect(() => checkAdopted(account, 'kv')).not.toThrow();
  expect(() => checkAdopted(account, 'kv-prod')).toThrow(refusal);
  const environments = { prod: { adopted: 'kv' } };
  const load = vi
    .spyOn(definitions, 'loadClusters')
    .mockResolvedValue([{ name: 'kv', service: { name: 'kv', version: '2' }, environments }]);
  onTestFinished(() => load.mockRestore());
  const defined = await withDefinedChecks(account, 'kv', '.');
  expect(() => checkAdopted(defined, 'kv')).toThrow(refusal);
});
