import type { Plan, RunEvent } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { renameRoles, renameRolesInMessage } from './role-names.js';
import { linesFor, nothingShown } from './run-lines.js';
import { ShortProgress } from './short-progress.js';

async function renderRun(scenario: Scenario, plan: Plan): Promise<readonly string[]> {
  const short = new ShortProgress(plan, undefined);
  const lines: string[] = [];
  await scenario.runOnce(plan, scenario.hands(), (event) =>
    lines.push(...short.render(event, linesFor(nothingShown, event).lines)),
  );
  return lines;
}

test('a long wait is shown with its reason once a minute, and then the halt', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 3 });
  scenario.world.service.sickImages.add('ami-2');
  const plan = await scenario.mustPlan('upgrade', '2');
  const lines = await renderRun(scenario, plan);
  const waits = lines.filter((line) => line.includes('waiting for'));
  expect(waits[0]).toMatch(/kv-1 {2}waiting for 3\d s: .*not healthy/);
  expect(waits.length).toBeLessThanOrEqual(plan.settings.deadlinesMs.prove / 60_000);
  expect(lines.at(-1)).toContain('✗ halted');
  expect(lines.join('\n')).not.toMatch(/✓|(unreachable|unhealthy) for/);
});

test('a bake time that restarts says how often and why', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 3, settings: { canaryBakeMs: 90_000 } });
  const { service, time } = scenario.world;
  const plan = await scenario.mustPlan('upgrade', '2');
  for (const afterMs of [40_000, 60_000]) {
    time.in(afterMs, () => service.wrongWays.set('kv-2', 'kv-3'));
    time.in(afterMs + 4_000, () => service.wrongWays.clear());
  }
  expect((await renderRun(scenario, plan)).join('\n')).toMatch(
    /kv-1 {2}waiting for .*: the bake time has restarted 2 times, last because: kv-2 not healthy yet/,
  );
});

test('a removed node is not called healthy', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 5 });
  const plan = { ...(await scenario.mustPlan('upgrade', '2')), resize: { from: 5, to: 3 } };
  const fact = { kind: 'step-passed', subject: 'kv-5', step: 'prove', says: '' };
  const event = { kind: 'recorded', entry: { at: 0, fact } } as RunEvent;
  expect(new ShortProgress(plan, undefined).render(event, [])).toEqual([
    '00:00  kv-5  ✓ the cluster is healthy without it',
  ]);
});

test('a creation prints two lines per node, and stops none', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 3, running: 'nothing' });
  const lines = await renderRun(scenario, await scenario.mustPlan('create', '1'));
  expect(lines.filter((line) => !line.endsWith('is the leader'))).toHaveLength(6);
});

test('a member that the run has not stopped is shown if it stays unreachable, and when it returns', async () => {
  const scenario = new Scenario({ seed: 7, nodes: 3 });
  const short = new ShortProgress(await scenario.mustPlan('upgrade', '2'), undefined);
  const { service: healthy } = await scenario.observe();
  const failed = {
    ...healthy,
    members: [{ node: 'kv-2', at: 0, answer: { kind: 'silent', because: 'timeout' } }],
  } as const;
  const lines = [healthy, failed, healthy, failed, failed, failed, healthy].flatMap((service, index) =>
    short.render({ kind: 'looked', at: index * 6_000, service }, []),
  );
  expect(lines.slice(1)).toEqual(['00:24  kv-2  unreachable for 6 s', '00:36  kv-2  healthy again']);
});

test('a node whose name contains a role keeps its name', () => {
  expect(
    renameRoles('db, leader-1 leads; it is not the leader', { leader: 'primary', follower: 'standby' }),
  ).toBe('db, leader-1 is the primary; it is not the primary');
});

const roles = { leader: 'primary', follower: 'standby' };

test.each([
  [
    'hand-over was attempted 3 times: db-1 leads again',
    'hand-over was attempted 3 times: db-1 is the primary again',
  ],
  ['a member lists 2 voters, 3 expected', 'a member lists 2 members, 3 expected'],
  ['the service keeps failing: I am the leader, term 4', null],
  ['3 of 3 are healthy voters, leader db-1, term 4 (+1)', '3 of 3 are healthy members, primary db-1'],
  ['voter, leader not healthy yet', null],
  ['it lost the leader lock', null],
])('only the engine’s own words are renamed in: %s', (text, expected) => {
  expect(renameRolesInMessage(text, roles)).toBe(expected ?? text);
});

test('a repeated step is shown in the service’s terms, and the reason of a pause as it was given', async () => {
  const plan = await new Scenario({ seed: 7, nodes: 3 }).mustPlan('upgrade', '2');
  const short = new ShortProgress(plan, roles);
  const because = 'kv-1 leads again';
  const lines = ['step-reopened', 'paused'].flatMap((kind) =>
    short.render({ kind: 'recorded', entry: { at: 0, fact: { kind, because } } } as RunEvent, [because]),
  );
  expect(lines).toEqual(['kv-1 is the primary again', because]);
});
