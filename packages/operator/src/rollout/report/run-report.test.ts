import { parseReport, renderHtml } from '@moult/report';
import { printReport } from '@moult/report/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { nodesPlanned, extractNodes } from './observed-nodes.js';
import { runReport, type RunReportInput } from './run-report.js';
import { beforeIn } from './run-before.js';

const to = { id: 'ami-2', name: 'kv', version: 'v2', digest: null, base: null, sources: [] };

/** A simulated upgrade, and the input for its report. */
async function upgraded(sick: 'sick' | 'good' = 'good'): Promise<RunReportInput> {
  const scenario = new Scenario({ seed: 7, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const nodesBefore = extractNodes(plan.nodes, await scenario.observe());
  if (sick === 'sick') scenario.world.service.sickImages.add('ami-2');
  await scenario.runOnce(plan);
  scenario.world.time.pass(5_000);
  return {
    run: 'run-1',
    plan,
    nodesBefore,
    entries: await scenario.world.journal.read(0),
    nodesAfter: extractNodes(plan.nodes, await scenario.observe()),
    releaseBefore: 'infra-v1',
    images: { from: null, to },
    terraform: [{ address: 'aws_launch_template.machine', action: 'update' }],
    ended: { kind: 'code', code: 0 },
    environment: {
      kind: 'upgrade',
      name: 'prod',
      cloud: 'aws',
      region: 'us-east-1',
      profile: null,
      seed: null,
      scenario: null,
      command: 'npx @moult/infra-v2 upgrade',
      machine: 'one',
      tools: [],
    },
  };
}

const convergenceCheck = 'the run finished with no pending changes';

test('a completed upgrade passes without traffic data, and its report can be parsed and rendered', async () => {
  const report = runReport(await upgraded());
  expect(report.verdict).toEqual({ kind: 'passed', causes: [] });
  expect(report.checks.map(({ name }) => name)).toEqual([
    convergenceCheck,
    'every node kept its volume',
    'every node kept its address',
    'every planned node has a new instance',
    'every member reports kv 2',
  ]);
  expect(report.nodes.map(({ version }) => version)).toEqual(Array(3).fill({ before: '1', after: '2' }));
  expect(parseReport(printReport(report))).toEqual({ kind: 'report', report });
  expect(renderHtml(report)).toContain('prod');
});

test("a failed convergence check fails the report, with the command's message", async () => {
  const ended = { kind: 'failed', says: 'something is left: terraform would update a' } as const;
  const { verdict } = runReport({ ...(await upgraded()), ended });
  expect(verdict.kind).toBe('failed');
  expect(verdict.causes[0]?.says).toContain('terraform would update a');
});

test('a halted upgrade fails at its step, and has no convergence check', async () => {
  const seen = await upgraded('sick');
  const report = runReport({ ...seen, ended: { kind: 'code', code: 3 } });
  expect(report.verdict.causes[0]?.says).toMatch(/^The run halted at kv-1, prove/);
  expect(report.stop?.next.length).toBeGreaterThan(0);
  expect(report.checks.map(({ name }) => name)).not.toContain(convergenceCheck);
});

test('a cluster that cannot be observed afterwards gets no verdict', async () => {
  const { verdict } = runReport({ ...(await upgraded()), nodesAfter: null });
  expect(verdict.kind).toBe('no-verdict');
});

test('for a run that another process began, the previous nodes come from the plan', async () => {
  const seen = await upgraded();
  const report = runReport({ ...seen, nodesBefore: null });
  expect(report.verdict.kind).toBe('passed');
  expect(nodesPlanned(seen.plan).get('kv-1')).toMatchObject({ volume: 'vol-1', version: null });
  expect(report.nodes[0]?.instance.before).toBe(seen.plan.moves[0]?.from);
});

test('a changed data volume fails the report, whichever process began the run', async () => {
  const seen = await upgraded();
  const nodesAfter = new Map(seen.nodesAfter ?? []);
  const one = nodesAfter.get('kv-2');
  if (one !== undefined) nodesAfter.set('kv-2', { ...one, volume: 'vol-9' });
  for (const nodesBefore of [seen.nodesBefore, null]) {
    const { verdict } = runReport({ ...seen, nodesAfter, nodesBefore });
    expect(verdict.causes[0]?.says).toContain('kv-2: vol-2 before, vol-9 after');
  }
});

test('a resumed run takes its initial state from the report of its first part', async () => {
  const seen = await upgraded();
  const began = beforeIn(runReport({ ...seen, ended: { kind: 'code', code: 3 } }));
  expect(began).toMatchObject({ release: 'infra-v1', terraform: seen.terraform });
  expect(began.nodes).toEqual(seen.nodesBefore);
});

test('a node with the volume or address of another node fails the report', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 3 });
  const { nodes } = await scenario.mustPlan('upgrade', '2');
  const seen = await scenario.observe();
  const [one, two] = nodes;
  if (one === undefined || two === undefined) throw new Error('there are three nodes');
  const holder = (id: string) => seen.cloud.volumes.find((volume) => volume.id === id)?.attachment;
  const volumes = seen.cloud.volumes.map((volume) => ({
    ...volume,
    attachment:
      (volume.id === one.volume
        ? holder(two.volume)
        : volume.id === two.volume
          ? holder(one.volume)
          : null) ?? volume.attachment,
  }));
  const swapped = extractNodes(nodes, { ...seen, cloud: { ...seen.cloud, volumes } });
  expect(swapped.get(one.name)?.volume).toBe(two.volume);
  expect(swapped.get(two.name)?.volume).toBe(one.volume);
  const guests = seen.guests.map((guest) =>
    guest.answer.kind === 'answered'
      ? { ...guest, answer: { ...guest.answer, addresses: [two.address] } }
      : guest,
  );
  expect(extractNodes(nodes, { ...seen, guests }).get(one.name)?.address).toBe(two.address);
});
