import type { OverrideSource } from '@moult/service';
import { expect, test } from 'vitest';
import { SimulatedOperator } from '../../testing/simulated-operator.js';

/** A cluster whose applied definition has `threads: 4`. Its second member runs with `running` threads. */
async function createCluster(
  running: Error | string,
  more: Partial<OverrideSource> = {},
): Promise<SimulatedOperator> {
  const operator = new SimulatedOperator();
  setThreads(operator, 4);
  await operator.run('apply');
  const source: OverrideSource = {
    name: 'kvctl',
    scope: 'member',
    canOverride: ({ service }) => 'threads' in service,
    read: (_, node, { service }) => {
      const configured = String(service['threads']);
      if (node !== 'kv-2' || running === configured) return Promise.resolve([]);
      if (running instanceof Error) return Promise.reject(running);
      return Promise.resolve([{ setting: 'threads', value: running, configured }]);
    },
  };
  Object.assign(operator.service.definition, { overrides: [{ ...source, ...more }] });
  return operator;
}

function setThreads(operator: SimulatedOperator, threads: number | undefined): void {
  const settings = threads === undefined ? {} : { threads };
  operator.definition = { ...operator.definition, service: { ...operator.definition.service, settings } };
}

test('status and plan warn of an override, which is no pending change', async () => {
  const operator = await createCluster('8');
  const found = [{ setting: 'threads', source: 'kvctl', nodes: ['kv-2'], value: '8', configured: '4' }];
  const [status, plan] = [await operator.run('status'), await operator.run('plan')];
  expect(status).toMatchObject({ exitCode: 0, next: null, result: { overrides: { found, unknown: [] } } });
  expect(status.said).toMatch(/^warning: The setting threads is overridden/m);
  expect(plan).toMatchObject({ exitCode: 0, result: { hasChanges: false, overrides: { found } } });
  expect(plan.said).toMatch(/^ {2}! {2}The setting threads is overridden/m);
});

test('plan compares with the edited definition, and status with the applied one', async () => {
  const operator = await createCluster('4');
  setThreads(operator, 6);
  expect((await operator.run('status')).status?.overrides).toEqual({ found: [], unknown: [] });
  expect((await operator.run('plan')).result).toMatchObject({
    overrides: { found: [{ value: '4', configured: '6' }] },
  });
});

test.each(['status', 'plan'])('%s succeeds if the overrides cannot be read, and says so', async (command) => {
  const end = await (await createCluster(new Error('timeout'))).run(command);
  expect(end).toMatchObject({ exitCode: 0, result: { overrides: { unknown: [{ nodes: ['kv-2'] }] } } });
  expect(end.said).toContain('Cannot tell whether a setting is overridden');
});

test('no member is queried for settings that nothing can override', async () => {
  const operator = await createCluster(new Error('timeout'));
  setThreads(operator, undefined);
  expect((await operator.run('plan')).result).not.toHaveProperty('overrides');
});

test('a difference that plan lists as a change is an override only for status', async () => {
  const operator = await createCluster('8', { isPlanned: true });
  expect((await operator.run('status')).status?.overrides?.found).toHaveLength(1);
  expect((await operator.run('plan')).result).not.toHaveProperty('overrides');
});
