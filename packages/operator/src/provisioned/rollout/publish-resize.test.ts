import * as aws from '@moult/aws/internal';
import { requireCapability } from '@moult/service';
import { expect, test, vi } from 'vitest';
import type { ClusterOutputs } from '../../commands/api.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { runUntil } from '../../testing/unfinished-operations.js';

/** A cluster with DNS records, whose last node leads. `published` has the number of addresses of every write to SSM. */
function createResizing(from: number, to: number, writes: 'leader' | 'any' = 'leader') {
  const operator = new SimulatedOperator(from, 5);
  const { definition } = operator.service;
  const served = { port: 5432, ...(writes === 'leader' && { buildConnectionString: String }) };
  Object.assign(definition, { client: { ...requireCapability(definition, 'client'), served } });
  operator.terraform.hasDns = true;
  operator.edit({ nodes: to });
  const published: number[] = [];
  vi.spyOn(aws, 'publishOutputs').mockImplementation((_, __, { addresses = '' }) => {
    published.push(addresses.split(',').length);
    return Promise.resolve([]);
  });
  const count = async () => {
    const { addresses } = (await operator.run('outputs')).result as ClusterOutputs;
    const { nodes, resize } = operator.terraform.stack;
    return {
      ssm: published.at(-1),
      outputs: Object.keys(addresses).length,
      dns: resize?.published ?? nodes.length,
    };
  };
  return { operator, published, count };
}

test('a shrink that waits for its window withdraws no address', async () => {
  const { operator, published, count } = createResizing(5, 3);
  operator.checks = { maintenance: { timeZone: 'UTC', windows: [{ start: '02:00', end: '03:00' }] } };
  const { reasons, said } = await operator.run('apply');
  expect(reasons).toContain('paused-by-check');
  expect(said).toContain('(kv-5, now the leader)');
  expect(await count()).toEqual({ ssm: 5, outputs: 5, dns: 5 });
  expect(Math.min(...published)).toBe(5);
});

test.each([
  [5, 3],
  [3, 5],
])('the first apply from %d to %d has a DNS record for every possible leader', async (from, to) => {
  const { operator } = createResizing(from, to);
  const published: unknown[] = [];
  await runUntil(
    operator,
    'apply',
    to < from ? 'save-snapshot' : 'attach-volume',
    () => void published.push(operator.terraform.stack.resize?.published),
  );
  expect(published).toEqual([5]);
});

test.each([
  [5, 3, 4],
  [3, 5, 5],
])('a resize from %d to %d that pauses half-way publishes its four members', async (from, to, dns) => {
  const { operator, count } = createResizing(from, to);
  operator.checks = { approval: 'every-node' };
  expect((await operator.run('apply')).reasons).toContain('approval-required');
  expect(await count()).toEqual({ ssm: 4, outputs: 4, dns });
  expect((await operator.run('resume')).exitCode).toBe(0);
  expect(await count()).toEqual({ ssm: to, outputs: to, dns: to });
});

test.each([
  [5, 3],
  [3, 5],
])('during a resize from %d to %d, SSM lists every member that runs', async (from, to) => {
  const { operator, published } = createResizing(from, to);
  const { nodes, service } = operator.scenario.world;
  const missing: string[] = [];
  operator.onStep = () =>
    missing.push(
      ...nodes
        .slice(published.at(-1))
        .map(({ name }) => name)
        .filter((name) => service.isUp(name)),
    );
  expect((await operator.run('apply')).exitCode).toBe(0);
  expect([missing, [...new Set(published)]]).toEqual([[], [from, 4, to]]);
});

test('where any member accepts writes, a new node is published only once it has its vote', async () => {
  const { operator, count } = createResizing(3, 5, 'any');
  await runUntil(operator, 'apply', 'start-service');
  expect(await count()).toEqual({ ssm: 3, outputs: 3, dns: 3 });
});
