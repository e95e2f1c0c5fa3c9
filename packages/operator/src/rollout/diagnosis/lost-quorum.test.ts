import { gather, type ServiceDriver } from '@moult/rolling-upgrade';
import type { Observation, RunEvent } from '@moult/rolling-upgrade/internal';
import { breakNode, Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test, vi } from 'vitest';
import { adoptedHints } from '../../locate/hints.js';
import { RunNotices } from '../../messages/run-notices.js';
import { createCluster, problem } from '../../testing/troubled-cluster.js';
import { observeUntilHealthy } from '../observe-until-healthy.js';

const timeout = { kind: 'silent', because: 'no answer within 2000 ms' } as const;

/** Ports on which every query to a member times out. `change` edits what EC2 and the instances report. */
async function createTimingOut(lost: readonly string[], change = (seen: Observation) => seen) {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  for (const node of lost) breakNode(scenario, node, 'terminated');
  const { cloud, guests, service } = change(await scenario.observe());
  const members = service.members.map((one) => ({ ...one, answer: timeout }));
  const look = vi.fn<ServiceDriver['look']>(() => Promise.resolve({ ...service, members }));
  const eyes = { cloud: () => Promise.resolve(cloud), guests: () => Promise.resolve(guests) };
  const clock = { now: () => 0, sleep: () => Promise.resolve() };
  return { plan, look, ports: { clock, eyes, driver: { look } } };
}

test.each([
  [['kv-1', 'kv-2'], true, 1],
  [['kv-1'], false, 4],
])(
  'with %j terminated, the majority is down: %s, and a timeout gets %i observations',
  async (lost, isDown, count) => {
    const { plan, look, ports } = await createTimingOut(lost);
    const { service } = await observeUntilHealthy(ports, plan);
    expect(look).toHaveBeenCalledTimes(count);
    expect(await look.mock.calls[0]?.[2]).toBe(isDown);
    expect(service.members[2]?.answer.problems?.[0]?.kind).toBe(isDown ? 'no-quorum' : undefined);
  },
);

test('one of two voters has no quorum either', async () => {
  const { plan, look, ports } = await createTimingOut(['kv-1']);
  const { service } = await observeUntilHealthy(ports, { ...plan, nodes: plan.nodes.slice(0, 2) });
  expect(await look.mock.calls[0]?.[2]).toBe(true);
  expect(service.members[1]?.answer.problems).toMatchObject([{ kind: 'no-quorum' }]);
});

test('instances that are missing from a listing are not known to be down', async () => {
  const { plan, ports } = await createTimingOut([], (seen) => ({
    ...seen,
    cloud: { ...seen.cloud, instances: seen.cloud.instances.filter(({ node }) => node === 'kv-3') },
  }));
  expect((await gather(ports, plan)).service.members[2]?.answer).toEqual(timeout);
});

test.each([
  [['kv-1', 'kv-2'], false],
  [[], true],
])('with %j terminated, a run suggests a higher memberMs for kv-3: %s', async (lost, isSuggested) => {
  const { plan, ports } = await createTimingOut(lost);
  const { service } = await gather(ports, plan);
  const notices = new RunNotices(plan, adoptedHints('own', { options: {}, args: [], environment: {} }));
  notices.render({ kind: 'looked', at: 0, service });
  expect(
    notices
      .render({ kind: 'waiting', at: 60_000 } as RunEvent)
      .join()
      .includes('kv-3'),
  ).toBe(isSuggested);
});

test('status reports the survivor of a lost majority as without a quorum, and advises to replace the others', async () => {
  const { operator, down } = createCluster();
  for (const node of ['kv-1', 'kv-2']) breakNode(operator.scenario, node, 'terminated');
  down['kv-3'] = [];
  const { said, next, status } = await operator.run('status');
  expect(status?.nodes[2]?.problems).toMatchObject([{ kind: 'no-quorum' }]);
  expect(said).toContain('kv-3 is unhealthy: it has no quorum, because kv-1, kv-2 are down');
  expect(said).not.toMatch(/on this machine|no member answers|kv-3.*unreachable|cause is unknown/);
  expect(next).toBe('replace kv-1 kv-2');
});

test('status does not blame this machine if the last instance hangs', async () => {
  const { operator } = createCluster();
  for (const node of ['kv-1', 'kv-2']) breakNode(operator.scenario, node, 'terminated');
  breakNode(operator.scenario, 'kv-3', 'frozen');
  const { said, status } = await operator.run('status');
  expect(status?.nodes[2]?.problems).toMatchObject([{ kind: 'unreachable' }]);
  expect(said).not.toContain('on this machine');
});

test('the survivor of two members that keep crashing has no quorum either', async () => {
  const { operator, down } = createCluster();
  down['kv-1'] = down['kv-2'] = [problem('crashing')];
  down['kv-3'] = [];
  expect((await operator.run('status')).status?.nodes[2]?.problems).toMatchObject([{ kind: 'no-quorum' }]);
});
