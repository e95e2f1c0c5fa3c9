import type { Observation, ObservedInstance } from '@moult/rolling-upgrade/internal';
import { type Breakage, breakNode } from '@moult/rolling-upgrade/simulator';
import { beforeEach, expect, test, vi } from 'vitest';
import * as targets from '../../provisioned/rollout/stack-target.js';
import { recordsOf } from '../../provisioned/session/cluster-session.js';
import * as specs from '../../provisioned/stack/choose-spec.js';
import { openLease } from '../../state/lease.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';

let operator: SimulatedOperator;
let [node, other] = ['', ''];

beforeEach(() => {
  operator = new SimulatedOperator();
  [node = '', other = ''] = operator.scenario.world.nodes.map(({ name }) => name);
});

function fail(name: string, how: Breakage): void {
  breakNode(operator.scenario, name, how);
  operator.scenario.world.time.pass(60_000);
}

/** Runs the repair, expects that it launches no instance, and returns what it has said. */
async function repairNothing(reasons: readonly string[]): Promise<string> {
  const { machines } = operator.scenario.world.cloud;
  const before = machines.size;
  const end = await operator.run('repair --auto');
  expect([end.reasons, machines.size]).toEqual([reasons, before]);
  return end.said;
}

const decline = () => repairNothing(['repair-declined']);

/** Changes the observations of the repair. The first one has the number 1. */
function changeObservations(change: (seen: Observation, number: number) => Observation): void {
  const observe = targets.observeStack;
  let count = 0;
  vi.spyOn(targets, 'observeStack').mockImplementation(async (...query) =>
    change(await observe(...query), (count += 1)),
  );
}

function changeInstances(
  seen: Observation,
  change: (one: ObservedInstance) => ObservedInstance[],
): Observation {
  const instances = seen.cloud.instances.flatMap((one) => (one.node === node ? change(one) : one));
  return { ...seen, cloud: { ...seen.cloud, instances } };
}

test('a terminated instance is replaced without a prompt', async () => {
  fail(node, 'terminated');
  expect(await operator.run('repair --auto')).toMatchObject({
    exitCode: 0,
    result: { runs: [{ intent: 'heal' }] },
  });
  expect((await operator.run('status')).status?.nodes.map(({ isHealthy }) => isHealthy)).toEqual([
    true,
    true,
    true,
  ]);
  expect(operator.prompts).toEqual([]);
});

test('an instance that EC2 has stopped for a retirement is replaced', async () => {
  fail(node, 'stopped');
  changeObservations((seen) => changeInstances(seen, (one) => [{ ...one, isRetired: true }]));
  expect(await operator.run('repair --auto')).toMatchObject({
    exitCode: 0,
    result: { runs: [{ intent: 'heal' }] },
  });
});

test.each<Breakage>(['none', 'frozen', 'service-stopped'])(
  'a running instance is left alone: %s',
  async (how) => {
    fail(node, how);
    expect(await repairNothing([])).toContain('every node has a running instance');
  },
);

test('an instance that a person has stopped is left alone', async () => {
  fail(node, 'stopped');
  expect(await decline()).toContain('EC2 does not report');
});

test('an instance that EC2 does not list is not taken for gone', async () => {
  fail(node, 'terminated');
  changeObservations((seen) => changeInstances(seen, () => []));
  expect(await decline()).toContain('EC2 does not report');
});

test("a terminated predecessor is no report about the volume's unlisted instance", async () => {
  fail(node, 'stopped');
  changeObservations((seen) =>
    changeInstances(seen, (one) => [{ ...one, id: 'i-old', state: 'terminated' }]),
  );
  expect(await decline()).toContain('EC2 does not report');
});

test.each<Breakage>(['volume-deleted', 'volume-from-snapshot'])('no data is rebuilt: %s', async (how) => {
  fail(node, how);
  expect(await decline()).toContain('an automatic repair rebuilds none');
});

test('no node is replaced while another member is not healthy', async () => {
  fail(node, 'terminated');
  fail(other, 'frozen');
  expect(await decline()).toContain('More than one member');
});

test('a service whose returning members need a data repair is left to a person', async () => {
  fail(node, 'terminated');
  changeObservations((seen) => ({ ...seen, service: { ...seen.service, dataRepairs: [] } }));
  expect(await decline()).toContain('needs a data repair');
});

test('a second repair waits for six hours', async () => {
  fail(node, 'terminated');
  await operator.run('repair --auto');
  fail(other, 'terminated');
  expect(await decline()).toContain('less than six hours ago');
  operator.scenario.world.time.pass(6 * 3_600_000);
  expect((await operator.run('repair --auto')).exitCode).toBe(0);
});

test.each(['apply', 'repair --auto'])('an interrupted %s is not resumed', async (command) => {
  if (command === 'apply') operator.edit({ version: '2' });
  else fail(node, 'terminated');
  operator.onStep = () => operator.interrupt();
  expect((await operator.run(command)).exitCode).toBe(130);
  operator.onStep = () => undefined;
  fail(other, 'terminated');
  await repairNothing(['under-way']);
});

test('nothing is repaired while another command holds the lease', async () => {
  fail(node, 'terminated');
  const lease = openLease(recordsOf(operator.account.session), () => operator.scenario.world.time.now);
  await lease.acquire('ada', 600_000);
  expect(await decline()).toContain('ada is changing the cluster');
});

test('Terraform is not applied to open SSH', async () => {
  fail(node, 'terminated');
  vi.spyOn(specs, 'isLockedOut').mockResolvedValue(true);
  expect(await decline()).toContain('SSH is not open');
});

test('the conditions are checked again under the lease', async () => {
  fail(node, 'terminated');
  changeObservations((seen, number) =>
    number === 1 ? seen : changeInstances(seen, (one) => [{ ...one, state: 'running' }]),
  );
  expect(await decline()).toContain('EC2 does not report');
});
