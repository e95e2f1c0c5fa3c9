import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { etcd } from '@moult/etcd-probe/service';
import { nothingYet } from '@moult/rolling-upgrade/internal';
import type { MarkerWrites } from '@moult/service';
import { expect, test } from 'vitest';
import { planRollout } from '../rollout/plan-rollout.js';
import { startRun } from '../rollout/run-rollout.js';
import { type AdoptedScenario, adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { describeMembers } from './describe-members.js';
import { adoptedTarget } from './adopted-target.js';
import type { AdoptedConnection } from './open-adopted.js';
import { removeSentinels } from './sentinels.js';

/** Upgrades the simulated cluster as a described service, and returns the plan's hash. */
async function upgrade(
  { scenario, session: base }: AdoptedScenario,
  changes: Partial<AdoptedConnection> = {},
): Promise<string> {
  const rules = () => ({ ...scenario.rules, traits: { ...scenario.rules.traits, descriptionDigest: 'abc' } });
  const session = { ...base, opened: { ...base.opened, rules, ...changes } };
  const cluster = await managedOf(session);
  const { last } = cluster;
  const target = adoptedTarget(session, await scenario.mustPlan('upgrade', '2'));
  const planned = await planRollout(target, { intent: 'upgrade', last });
  if (planned.kind !== 'planned') throw new Error('nothing was planned');
  await startRun(cluster.forCommand('upgrade'), { target, planned, last });
  return planned.plan.hash;
}

test('the output and the report show the longest gap of marker writes, and the resolution of a slow command', async () => {
  const world = await adoptedScenario('');
  const written: string[] = [];
  const markerWrites = (plan: string): MarkerWrites => ({
    isCommand: true,
    open: () => Promise.resolve(async () => written.push(await sleep(320, plan))),
  });
  const ports: AdoptedConnection['ports'] = (...args) => {
    const rest = world.session.opened.ports(...args);
    const stopService: typeof rest.guests.stopService = async (effect, call) => {
      await expect.poll(() => written, { timeout: 10_000 }).not.toEqual([]);
      return rest.guests.stopService(effect, call);
    };
    return { ...rest, guests: { ...rest.guests, stopService } };
  };
  expect(written).toContain(await upgrade(world, { markerWrites, ports }));
  expect(world.lines.join('\n')).toMatch(/accepted, 0 failed, longest gap .*the resolution is \d/s);
  const page = await readFile(world.lines.at(-1)?.split(' ')[1] ?? '', 'utf8');
  expect(page).toMatch(/Longest gap in test writes.*can be missed.*resolution\s+is\s+\d/s);
});

test.each([
  ['nothing without a marker', {}, []],
  [
    'only the marker',
    { markerWrites: () => expect.unreachable() },
    [expect.stringContaining('marker.write')],
  ],
])('releasing a described service reports %s', async (_, capability, expected) => {
  const world = await adoptedScenario('');
  await upgrade(world);
  expect(world.lines.join('\n')).not.toMatch(/never removes|no unsafe setting|writes during/);
  const { account, cluster } = world.session;
  const services = [{ name: 'etcd', load: () => Promise.resolve({ ...etcd, ...capability }) }];
  const said: string[] = [];
  await removeSentinels({ ...account, services, say: (line) => void said.push(line) }, cluster);
  expect(said).toEqual(expected);
});

test('the status of an adopted cluster reports unavailable data', async () => {
  const { scenario, session, lines } = await adoptedScenario('');
  const { service } = scenario.world;
  const data = { findings: [{ name: 'lost', severity: 'unavailable', message: 'books are lost' }] } as const;
  const look = service.look.bind(service);
  service.look = (nodes) => ({ ...look(nodes), data });
  expect(await describeMembers(session, nothingYet)).toMatchObject({ data });
  expect(lines.join('\n')).toMatch(/^some data is unavailable; 3 of 3 .*\nunavailable: books are lost$/m);
});
