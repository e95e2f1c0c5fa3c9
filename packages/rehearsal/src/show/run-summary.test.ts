import { Scenario, simRules } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { RunSummary } from './run-summary.js';

async function summaryOf(scenario: Scenario, intent: 'create' | 'upgrade', version: string) {
  const summary = new RunSummary();
  const lines: string[] = [];
  await scenario.runOnce(await scenario.mustPlan(intent, version), scenario.hands(), (event) => {
    if (event.kind === 'recorded') lines.push(...summary.recorded(event.entry.fact));
    lines.push(...summary.describeWaits(event));
    if (event.kind === 'looked') lines.push(...summary.observed(event.service));
  });
  return lines;
}

test('an upgrade is its plan, three lines per node, and the election', async () => {
  const lines = await summaryOf(
    new Scenario({ seed: 7, nodes: 3, rules: simRules({ leadership: 'election' }) }),
    'upgrade',
    '2',
  );
  await expect(`${lines.join('\n')}\n`).toMatchFileSnapshot('__golden__/upgrade.transcript.txt');
});

test('a creation that succeeds has no lines', async () => {
  expect(await summaryOf(new Scenario({ seed: 7, nodes: 3, running: 'nothing' }), 'create', '1')).toEqual([]);
});

test('a halt is shown with its cause', () => {
  const halt = {
    subject: 'kv-1',
    step: 'prove',
    because: 'too late',
    evidence: [],
    safe: [],
    next: [],
  } as const;
  expect(new RunSummary().recorded({ kind: 'halted', halt })).toEqual(['kv-1  halted at prove: too late']);
});

test('a creation that waits says why', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 3, running: 'nothing' });
  scenario.world.service.sickImages.add('ami-1');
  expect((await summaryOf(scenario, 'create', '1'))[0]).toMatch(/^kv-\d {2}waiting for 3\d s: .*not healthy/);
});
