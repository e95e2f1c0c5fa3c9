import { expect, test } from 'vitest';
import {
  type CheckedCluster,
  checkedUpgrade,
  fail,
  isFact,
  onlyAt,
  type Script,
  wait,
} from '../test-support/checked.js';

const notifier: Script = { name: 'chat', at: ['run-halt'] };
const pausing: Script = { at: ['before-node'], answer: () => fail };

/** An upgrade that will halt while its first node is down. */
async function halting(scripts: readonly Script[]): Promise<CheckedCluster> {
  const cluster = await checkedUpgrade(scripts);
  await cluster.runUntil(isFact('step-passed kv-1 take-down'));
  const disk = cluster.scenario.world.cloud.disks.get('vol-1');
  if (disk !== undefined) disk.identity = null;
  return cluster;
}

function notified({ executions }: CheckedCluster): readonly (string | undefined)[] {
  return executions.filter(({ name }) => name === 'chat').map(({ end }) => end?.kind);
}

test.each([
  ['fails', fail],
  ['waits', wait],
  ['hangs', null],
])('a notification that %s does not fail the run', async (_, result) => {
  const cluster = await checkedUpgrade([{ at: ['run-start', 'run-end'], answer: () => result }]);
  expect(await cluster.run()).toMatchObject({ kind: 'finished', outcome: 'done' });
  expect((await cluster.facts()).filter(isFact('checked'))).toMatchObject([
    { check: { at: 'run-start' }, result: 'failed' },
    { check: { at: 'run-end' }, result: 'failed' },
  ]);
});

test('each halt is notified once, although a node is out', async () => {
  const cluster = await halting([notifier]);
  const end = await cluster.run();
  expect(end).toMatchObject({ kind: 'halted', halt: { subject: 'kv-1' } });
  expect(await cluster.run()).toEqual(end);
  expect(cluster.executions).toMatchObject([{ end }]);
  await cluster.scenario.ask('resume', 'try again');
  await cluster.run();
  expect(notified(cluster)).toEqual(['halted', 'halted']);
});

test('a halt is notified after a crash', async () => {
  const cluster = await halting([notifier]);
  await cluster.runUntil(isFact('halted'));
  expect(notified(cluster)).toEqual([]);
  expect(await cluster.run()).toMatchObject({ kind: 'halted' });
  expect(notified(cluster)).toEqual(['halted']);
});

test('each pause is notified once, also after a crash', async () => {
  const cluster = await checkedUpgrade([pausing, notifier]);
  await cluster.runUntil(isFact('paused'));
  expect(notified(cluster)).toEqual([]);
  await cluster.run();
  await cluster.run();
  expect(notified(cluster)).toEqual(['paused']);
  await cluster.scenario.ask('pause', 'until Monday');
  await cluster.run();
  expect(notified(cluster)).toEqual(['paused', 'paused']);
  expect(cluster.executions.at(-1)?.end).toEqual({ kind: 'paused', because: 'until Monday' });
});

test('a hanging notification of a pause keeps the lease, and the next one still runs', async () => {
  const hanging: Script = { name: 'pager', at: ['run-halt'], answer: () => null, deadlineMs: 120_000 };
  const cluster = await checkedUpgrade([pausing, hanging, notifier]);
  const { time, lease } = cluster.scenario.world;
  const rivals: Promise<{ readonly kind: string }>[] = [];
  time.in(100_000, () => rivals.push(lease.acquire('rival', 1_000)));
  expect(await cluster.run()).toMatchObject({ kind: 'paused', check: { name: 'hook' } });
  expect(await Promise.all(rivals)).toMatchObject([{ kind: 'taken' }]);
  expect(notified(cluster)).toEqual(['paused']);
});

test('a run whose journal fails still notifies, once per check', async () => {
  const cluster = await checkedUpgrade([{ ...notifier, name: 'pager' }, notifier]);
  const { journal } = cluster.scenario.world;
  const end = await cluster.run({
    listen: ({ kind }) => {
      if (kind === 'looked') journal.append = () => Promise.reject(new Error('access denied'));
    },
  });
  expect(end).toEqual({ kind: 'blind', because: 'access denied' });
  expect(cluster.executions).toMatchObject([
    { name: 'pager', end },
    { name: 'chat', end },
  ]);
});

test('an abort is notified although the end was notified before', async () => {
  const cluster = await checkedUpgrade([{ at: ['run-end'], answer: onlyAt('run-end', fail) }]);
  await cluster.runUntil(isFact('checked'));
  await cluster.scenario.ask('abort', 'not today');
  await cluster.run();
  expect(cluster.executions).toMatchObject([{ end: { outcome: 'done' } }, { end: { outcome: 'aborted' } }]);
});

test('a hanging notification delays a requested rollback by seconds only', async () => {
  const alarm: Script = { at: ['bake'], rollback: true, answer: () => ({ ...fail, rollback: true }) };
  const cluster = await checkedUpgrade([alarm, { ...notifier, answer: () => null, deadlineMs: 600_000 }]);
  expect(await cluster.run()).toMatchObject({ kind: 'paused', check: { rollback: true } });
  const [paused, failed] = (await cluster.scenario.world.journal.read(0)).slice(-2);
  expect(failed?.fact).toMatchObject({ kind: 'checked', result: 'failed' });
  expect((failed?.at ?? Infinity) - (paused?.at ?? 0)).toBeLessThan(10_000);
});
