import { expect, test } from 'vitest';
import { defaultSettings } from '../model/settings.js';
import { aftermath, Scenario } from '../simulator/index.js';
import { planned, setup, versions } from '../test-support/converting.js';

type Loss = 'terminate' | 'stop-instance';
type Role = 'leader' | 'keeper' | 'successor';

/** Upgrades a cluster and rolls it back. The node with this role loses its instance once `switched` members have returned to the old data. */
async function rollBackLosing(
  role: Role,
  switched: number,
  kind: Loss = 'terminate',
  successor: number | null = 0,
) {
  // The default deadline of twelve hours takes seconds to simulate.
  const deadlinesMs = { ...defaultSettings.deadlinesMs, 'restore-data': 600_000 };
  const scenario = new Scenario({ ...setup, settings: { ...setup.settings, deadlinesMs } });
  const { service, cloud, profile, time, nodes } = scenario.world;
  service.versionsBefore.set('ami-3', '2');
  service.data.successor = successor;
  expect(await scenario.runToEnd(await planned(scenario))).toMatchObject({ outcome: 'done' });
  const [leader = '', inPlace = ''] = service.data.convertedInPlace;
  const keeper = nodes.find(({ name }) => !service.data.convertedInPlace.has(name))?.name ?? '';
  const roles = { leader, keeper, successor: inPlace };
  const plan = await scenario.mustPlan('rollback', '2');
  const restored: string[] = [];
  let isLost = false;
  const end = await scenario.runOnce(plan, scenario.hands(), (event) => {
    if (event.kind !== 'answered' || event.effect.kind !== 'convert-data') return;
    if (event.outcome.kind === 'done') restored.push(event.effect.node);
    if (isLost || restored.length !== switched) return;
    isLost = true;
    const machine = [...cloud.machines.values()].find(
      ({ node, state }) => node === roles[role] && state === 'running',
    );
    scenario.world.carryOut({ kind, instance: machine?.id ?? '' }, { token: 'by somebody' });
    // Wait until no stale read still shows the instance.
    time.pass(2 * (profile.staleMs + profile.stopMs));
  });
  return { scenario, plan, roles, restored, end };
}

// Safety rule: the others copy the only old data from its keeper, so the cluster cannot do without that volume.
test.each([
  ['leader', 1],
  ['keeper', 2],
  ['keeper', 3],
  ['successor', 3],
] as const)(
  'the %s gets a new instance if it is terminated after %i members have switched',
  async (role, at) => {
    const { scenario, plan, end } = await rollBackLosing(role, at);
    expect(end).toMatchObject({ kind: 'finished', outcome: 'done', left: [] });
    expect(await versions(scenario)).toEqual(['2', '2', '2']);
    expect(aftermath(scenario.world, plan)).toEqual([]);
  },
);

test.each([0, 1])(
  'the keeper of the old data directly follows the leader (successor %i)',
  async (successor) => {
    const { roles, restored } = await rollBackLosing('leader', 3, 'terminate', successor);
    expect(restored).toEqual([roles.leader, roles.keeper, roles.successor]);
  },
);

test.each(['terminate', 'stop-instance'] as const)(
  'a successor that is lost (%s) before its turn leaves two members that serve',
  async (kind) => {
    const { scenario, end } = await rollBackLosing('successor', 1, kind);
    expect(end).toMatchObject({ kind: 'halted', halt: { step: 'restore-data' } });
    expect((await versions(scenario)).filter((version) => version === '2')).toHaveLength(2);
  },
);

test('if the leader is lost before it has switched, the others keep the new data, and the run can be aborted', async () => {
  const { scenario, restored, end } = await rollBackLosing('leader', 0);
  expect(restored).toEqual([]);
  expect(end).toMatchObject({ kind: 'halted', halt: { next: [{ command: 'abort' }, {}] } });
  await scenario.ask('abort', 'the leader is gone');
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted' });
});

test('if the keeper is lost before its turn, the successor keeps the new data, and the rollback can be undone', async () => {
  const { scenario, roles, restored, end } = await rollBackLosing('keeper', 1);
  expect(restored).toEqual([roles.leader]);
  expect(JSON.stringify(end)).toContain(`${roles.keeper} has not returned to the old data`);

  const { service, time } = scenario.world;
  service.data.withoutData.clear();
  service.data.converted.add(roles.leader);
  time.pass(60_000);
  await scenario.ask('resume', 'undone by hand');
  const resumedAt = time.now;
  expect(await scenario.runOnce(null)).toMatchObject({
    kind: 'halted',
    halt: {
      because: expect.stringContaining('serve the converted data') as string,
      next: [{ command: 'abort' }, {}],
    },
  });
  expect(time.now - resumedAt).toBeLessThan(60_000);
  await scenario.ask('abort', 'the keeper is gone');
  expect(await scenario.runOnce(null)).toMatchObject({ kind: 'finished', outcome: 'aborted' });
  expect((await versions(scenario)).filter((version) => version === '3')).toHaveLength(2);
});

// Safety rule: writes wait until two members have the old data. With an image that converts no standby, both standbys keep it.
test.each(['terminate', 'stop-instance'] as const)(
  'a lost keeper (%s) does not delay another keeper',
  async (kind) => {
    const { roles, restored } = await rollBackLosing('keeper', 1, kind, null);
    expect(restored).toHaveLength(2);
    expect(restored).not.toContain(roles.keeper);
  },
);
