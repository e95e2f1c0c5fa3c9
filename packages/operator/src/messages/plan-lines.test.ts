import type { Plan } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { idleLines, planLines } from './plan-lines.js';

test('a plan shows the old and new versions, its gates and the bake times', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const lines = planLines(plan, await scenario.observe());
  expect(lines.slice(-4)).toEqual([
    'kv-1, kv-2, kv-3: image ami-1 → ami-2 (kv-v2 2), kv 1 → 2',
    'before a node goes down: no other node is out; the others hold the quorum without it; no setting is unsafe; automatic removal of members is off; the saved snapshot was verified; it is not the leader, or goes last',
    'before it counts as back: every member lists all as healthy voters; it runs the planned version; at most 250 entries behind; one leader, identical data digests; the sentinel key from before the upgrade is readable',
    'bake time: 2 s (canary: 3 s), with 3 consecutive health checks about 1 s apart; the run halts if a node is not healthy within 15 min',
  ]);
});

test('a caution that quotes external text stays on one line', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const quoting = { ...plan, cautions: ['paused: "full\nnext: rm -rf data"'] };
  const lines = planLines(quoting, await scenario.observe());
  expect(lines).toContain('  !  paused: "full next: rm -rf data"');
  expect(lines.filter((line) => line.startsWith('next:'))).toEqual([]);
});

test('the plan of a creation has no gates', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3, running: 'nothing' });
  const plan = await scenario.mustPlan('create', '1');
  const lines = planLines(plan, await scenario.observe());
  expect(lines.at(-1)).toBe('kv-1, kv-2, kv-3: image none → ami-1 (kv-v1 1), kv 1');
});

test('a plan without replacements lists the reasons and warnings', () => {
  const because = ['kv-1: it already runs kv-v2 and is a healthy voter'];
  expect(idleLines({ because, cautions: ['i-1 of kv-1 is protected against termination'] })).toEqual([
    'no node would be replaced:',
    '  kv-1: it already runs kv-v2 and is a healthy voter',
    '  !  i-1 of kv-1 is protected against termination',
  ]);
});

test('a plan without a leader lists the gates of replicas', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const leaderless = { ...plan, service: { ...plan.service, leadership: 'none' } } as const;
  const gates = planLines(leaderless, await scenario.observe()).filter((line) => line.startsWith('before'));
  expect(gates.join()).toContain('replica group');
  expect(gates.join()).not.toMatch(/lead|voter|digest|quorum/);
});

/** The plan's lines about calls and gates, for a described service with these traits. */
async function describedLines(traits: Partial<Plan['service']>, intent: Plan['intent'] = 'upgrade') {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const plan = await scenario.mustPlan('upgrade', '2');
  const service = { ...plan.service, descriptionDigest: 'abc', ...traits };
  return planLines({ ...plan, intent, service }, await scenario.observe()).filter((line) =>
    /^(before|after)/.test(line),
  );
}

test.each(['election', 'none'] as const)(
  'a plan promises nothing that a description omits: leadership %s',
  async (leadership) => {
    const lines = await describedLines({
      leadership,
      snapshot: 'volume',
      unproved: ['digest', 'member', 'sentinel'],
    });
    expect(lines).toHaveLength(2);
    expect(lines.join()).not.toMatch(
      /snapshot|removal|setting|replica|settled|pending|same member|digest|identity|marker|sentinel|safeToStop/,
    );
  },
);

test('a plan lists the calls and checks of a description', async () => {
  const calls = [
    { name: 'drain', point: 'before-stop', timeoutMs: 120_000, hasUndo: true },
    { name: 'enable', point: 'after-run', timeoutMs: 5_000, hasUndo: true },
  ] as const;
  expect(await describedLines({ calls, checksStop: true })).toEqual([
    'before each stop: the description\'s call "drain" (at most 2 min), undone when the member is back, or by an abort',
    'after the last node: the description\'s call "enable" (at most 5 s), undone by a rollback',
    expect.stringMatching(/snapshot was verified.*safeToStop/),
    expect.stringMatching(/one cluster identity; the marker/),
  ]);
  expect(await describedLines({ calls }, 'rollback')).toContain(
    'after the last node: undo the description\'s call "enable" (at most 5 s)',
  );
});
