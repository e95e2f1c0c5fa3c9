import type { ObservedService } from '@moult/rolling-upgrade/internal';
import { breakNode } from '@moult/rolling-upgrade/simulator';
import { expect, test, vi } from 'vitest';
import * as connections from '../provisioned/engine/open-cluster.js';
import { SimulatedOperator } from '../testing/simulated-operator.js';
import { createUpgradedCluster } from '../testing/unfinished-operations.js';

const refused = { exitCode: 4, reasons: ['state-at-risk'] };

const absenceLimits = [
  { name: 'shop.carts', setting: 'gc_grace_seconds', limitMs: 60_000 },
  { name: 'shop.orders', setting: 'gc_grace_seconds', limitMs: 864_000_000 },
];

function addToObservations(operator: SimulatedOperator, more: Partial<ObservedService>): SimulatedOperator {
  const { service } = operator.scenario.world;
  const observe = service.look.bind(service);
  vi.spyOn(service, 'look').mockImplementation((nodes) => ({ ...observe(nodes), ...more }));
  return operator;
}

const readAccepted = () => vi.mocked(connections.openCluster).mock.lastCall?.[0].plan?.acceptedRevivals;

test.each(['apply', 'replace kv-2'])(
  '%s is refused if a node may be out for longer than a table keeps its tombstones',
  async (line) => {
    const operator = addToObservations(new SimulatedOperator(), { absenceLimits });
    if (line === 'apply') operator.edit({ version: '2' });
    expect(await operator.run(line)).toMatchObject(refused);
    expect([...operator.scenario.world.effects]).toEqual([]);
    expect(await operator.run(`${line} --accept-loss=shop.carts`)).toMatchObject({ exitCode: 0 });
    expect(readAccepted()).toEqual(['shop.carts']);
  },
);

test.each(['repair', 'rollback'])('%s is not refused for a short limit alone', async (line) => {
  const operator = addToObservations(await createUpgradedCluster(), { absenceLimits });
  breakNode(operator.scenario, 'kv-2', 'terminated');
  expect(await operator.run(line)).toMatchObject({ exitCode: 0 });
});

test.each(['repair', 'apply', 'replace kv-2', 'rollback'])(
  '%s starts a stale node only if the loss is accepted',
  async (line) => {
    const atRisk = [{ name: 'shop.carts', says: 'Rows return.', lostBy: 'start', onlyOn: 'kv-2' } as const];
    const operator = addToObservations(await createUpgradedCluster(), { atRisk });
    breakNode(operator.scenario, 'kv-2', 'terminated');
    expect(await operator.run(line)).toMatchObject(refused);
    expect(await operator.run(`${line} --accept-loss=shop.carts`)).toMatchObject({ exitCode: 0 });
  },
);
