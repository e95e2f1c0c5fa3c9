import type { RunRecord } from '@moult/aws/internal';
import type { Entry } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { nothingYet, replay } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { formatOutcome } from '../../messages/outcome.js';
import { commandHints } from '../../messages/command-hints.js';
import { expectedLine, expectedMs } from '../../rollout/expected.js';
import { describeLastRun } from '../../rollout/status.js';
import { summaryLines } from './summary.js';

const hints = commandHints('infra-v2', 'status', 'nx');
const record: RunRecord = {
  run: 'r1',
  intent: 'upgrade',
  release: 'infra-v2',
  by: 'ada@ops-1-a',
  since: '2026-01-02T03:04:05Z',
};
const pointer = { record, etag: 'x' };

async function journalOf(change: (scenario: Scenario) => void): Promise<readonly Entry[]> {
  const scenario = new Scenario({ seed: 3, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  change(scenario);
  const entries: Entry[] = [];
  await scenario.runOnce(plan, scenario.hands(), (event) => {
    if (event.kind === 'recorded') entries.push(event.entry);
  });
  return entries;
}

test('a summary is an aligned table, and reports why a member is unreachable', () => {
  const lines = summaryLines({
    environment: 'prod',
    cluster: 'consul',
    release: 'infra-v1',
    leadership: '1 of 1 are healthy voters',
    nodes: [
      {
        node: 'consul-1',
        zone: 'a',
        instance: 'i-1',
        image: 'ami-1',
        address: '10.0.0.4',
        serviceAddress: '10.0.0.16',
        volume: 'vol-1',
        version: null,
        role: 'silent',
        because: 'i-1 (admin@10.0.0.4:22) refuses the login',
      },
    ],
  });
  expect(lines).toEqual([
    'prod/consul, infra-v1: 1 of 1 are healthy voters',
    'node      zone  instance  image  address   service address  volume  version  role',
    'consul-1  a     i-1       ami-1  10.0.0.4  10.0.0.16        vol-1   -        unreachable',
    'consul-1 does not answer: i-1 (admin@10.0.0.4:22) refuses the login',
  ]);
});

test('a summary distinguishes rejected requests from unreachable members, and lists warnings', () => {
  const node = {
    zone: 'a',
    instance: 'i-1',
    image: 'ami-1',
    address: '10.0.0.4',
    serviceAddress: '10.0.0.16',
    volume: 'vol-1',
    version: null,
    because: '403 Permission denied',
  };
  const lines = summaryLines({
    environment: 'prod',
    cluster: 'consul',
    release: 'infra-v1',
    leadership: 'members answer',
    nodes: [
      { ...node, node: 'consul-1', role: 'refuses' },
      { ...node, node: 'consul-2', role: 'learner' },
    ],
    warnings: ['The root disk of consul-1 is full.'],
  });
  expect(lines.slice(-3)).toEqual([
    'consul-1 answers, but refuses requests: 403 Permission denied',
    'consul-2 is a learner, which has no vote; promote it or remove it: 403 Permission denied',
    'warning: The root disk of consul-1 is full.',
  ]);
});

test('finished, halted and running runs each report their state', async () => {
  const done = await journalOf(() => undefined);
  const over = { pointer, entries: done, progress: replay(nothingYet, done) };
  expect(formatOutcome(describeLastRun(over, hints))).toEqual([
    'last run: upgrade to infra-v2, begun 2026-01-02T03:04:05Z by ada@ops-1-a: done',
  ]);
  const stuck = await journalOf(({ world }) => (world.cloud.stillborn = 100));
  const lines = formatOutcome(
    describeLastRun({ pointer, entries: stuck, progress: replay(nothingYet, stuck) }, hints),
  );
  expect(lines[1]).toMatch(/^halted at kv-1 launch/);
  expect(lines.filter((line) => line.startsWith('next: '))).toEqual([
    'next: npx nx run infra-v2:resume -- --because "…"',
  ]);
  expect(lines.at(-1)).toContain('also: npx nx run infra-v2:abort -- --because');
  const half = done.slice(0, Math.floor(done.length / 2));
  const under = formatOutcome(
    describeLastRun({ pointer, entries: half, progress: replay(nothingYet, half) }, hints),
  );
  expect(under).toHaveLength(4);
  expect(under[0]).toContain('; running, last runner');
  const noRun = { pointer: { record: null, etag: null }, entries: [], progress: nothingYet };
  expect(formatOutcome(describeLastRun(noRun, hints))).toEqual(['no run is on record here']);
});

test('the expected duration includes the bake times', async () => {
  const { moves, settings, strategy } = await new Scenario({ seed: 3, nodes: 3 }).mustPlan('upgrade', '2');
  const slow = { ...settings, bakeMs: settings.bakeMs + 60_000 };
  const plan = { moves, settings, strategy, service: {}, forms: 'no' } as const;
  // The canary has its own bake time.
  expect(expectedMs({ ...plan, settings: slow }) - expectedMs(plan)).toBe(2 * 60_000);
  expect(expectedLine({ ...plan, settings: slow })).toMatch(/^expected: about 4 min, one node out at a time/);
  expect(expectedLine({ ...plan, forms: 'yes' })).toContain('in parallel');
});

test("the estimate includes the service's restart, and counts a wave once", async () => {
  const plan = await new Scenario({ seed: 3, nodes: 3 }).mustPlan('upgrade', '2');
  const slow = { ...plan, service: { restartMs: 30_000 } };
  expect(expectedMs(slow) - expectedMs(plan)).toBe(3 * 30_000);
  expect(expectedLine(slow)).toContain('one node out at a time, for about 45 s plus');
  expect(expectedLine(plan)).not.toContain('for about');

  const moves = plan.moves.map((move) => ({ ...move, wave: move.canary ? 1 : 2 }));
  expect(expectedMs({ ...slow, moves }) - expectedMs({ ...plan, moves })).toBe(2 * 30_000);
  expect(expectedLine({ ...plan, moves })).toContain('one wave out at a time');
});
