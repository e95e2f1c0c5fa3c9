import { describe, expect, test } from 'vitest';
import { defaultSettings } from '../model/settings.js';
import { aftermath, Scenario } from '../simulator/index.js';
import type { Listener } from '../simulator/hands.js';
import { planned, scenarioHere, setup, versions } from '../test-support/converting.js';

/** Terminates the converting instance once, either during or after its conversion. */
function endConverting(scenario: Scenario, when: 'at work' | 'converted'): Listener {
  let isEnded = false;
  return (event) => {
    const isAtWork =
      event.kind === 'answered' && event.effect.kind === 'convert-data' && event.effect.act === 'convert';
    const hasConverted =
      event.kind === 'recorded' &&
      event.entry.fact.kind === 'step-passed' &&
      event.entry.fact.step === 'convert-data';
    if (isEnded || !(when === 'at work' ? isAtWork : hasConverted)) return;
    isEnded = true;
    const { cloud, service } = scenario.world;
    const machine = [...cloud.machines.values()].find(
      ({ node, state }) => node === (service.converts ?? service.leader) && state === 'running',
    );
    scenario.world.carryOut({ kind: 'terminate', instance: machine?.id ?? '' }, { token: 'by somebody' });
  };
}

// Safety rule: writes wait until two members have the converted data, so the run cannot do without a converted volume.
describe.each(['swap', 'replace', 'replace-root-volume'] as const)('%s', (strategy) => {
  test.each([
    ['while it converts', 'at work', 'upgrade'],
    ['while it converts data that has the image already', 'at work', 'conversion'],
    ['before the others have a copy', 'converted', 'upgrade'],
    ['before the others have a copy of data that had the image already', 'converted', 'conversion'],
  ] as const)(
    'an instance that is terminated %s is replaced, and the run continues',
    async (_, when, what) => {
      const scenario = new Scenario({ ...setup, strategy });
      scenario.world.service.versionsBefore.set('ami-3', '2');
      let plan = await planned(scenario);
      if (what === 'conversion') {
        const hands = scenario.hands();
        await scenario.runOnce(plan, hands, (event) => {
          if (event.kind === 'recorded' && event.entry.fact.kind === 'step-started')
            if (event.entry.fact.step === 'check-data') hands.wish = 'safe-point';
        });
        await scenario.ask('abort', 'later');
        await scenario.runOnce(null);
        plan = await planned(scenario);
        // Under `replace-root-volume`, a plan includes every node whose data has another version.
        expect(plan.moves).toHaveLength(strategy === 'replace-root-volume' ? 3 : 0);
      }
      const checking = scenario.hands();
      // As with PostgreSQL, `prove` waits for an image check, also on a node that the plan does not replace.
      Object.assign(checking.ports.driver, { checkImage: () => Promise.resolve({ requirements: [] }) });
      const end = await scenario.runOnce(plan, checking, endConverting(scenario, when));
      expect(end).toMatchObject({ kind: 'finished', outcome: 'done', left: [] });
      expect(await versions(scenario)).toEqual(['3', '3', '3']);
      expect(aftermath(scenario.world, plan)).toEqual([]);
    },
  );
});

test('if no instance can be launched for it, the run can be aborted once another member leads', async () => {
  const scenario = scenarioHere();
  const ends = endConverting(scenario, 'at work');
  const end = await scenario.runOnce(await planned(scenario), scenario.hands(), (event) => {
    if (scenario.world.service.converts !== null) scenario.world.cloud.shortOfCapacity = 1_000_000;
    ends(event);
  });
  const abort = {
    command: 'abort',
    when: expect.stringContaining('/usr/lib/moult/convert-data undo') as string,
  };
  expect(end).toMatchObject({
    kind: 'halted',
    halt: { step: 'launch', next: [{ command: 'resume' }, abort] },
  });
  scenario.world.service.converts = null;
  await scenario.ask('abort', 'its zone is gone');
  expect(await scenario.runOnce(null)).toMatchObject({
    kind: 'finished',
    outcome: 'aborted',
    left: [expect.any(String)],
  });
  expect((await versions(scenario)).filter((version) => version === '2')).toHaveLength(2);
});

/** A scenario with a ten-minute deadline for `restore-data`, because the default of twelve hours takes seconds to simulate. */
function impatient(): Scenario {
  const settings = {
    ...setup.settings,
    deadlinesMs: { ...defaultSettings.deadlinesMs, 'restore-data': 600_000 },
  };
  const scenario = new Scenario({ ...setup, settings });
  scenario.world.service.versionsBefore.set('ami-3', '2');
  return scenario;
}

test('in a rollback, the other members proceed although the instance that got the last command is lost', async () => {
  const scenario = impatient();
  expect(await scenario.runToEnd(await planned(scenario))).toMatchObject({ outcome: 'done' });
  const back = await scenario.mustPlan('rollback', '2');
  const told: string[] = [];
  await scenario.runOnce(back, scenario.hands(), (event) => {
    if (event.kind !== 'answered' || event.effect.kind !== 'convert-data' || event.outcome.kind !== 'done')
      return;
    const { node, instance } = event.effect;
    if (told.length === 0) {
      scenario.world.carryOut({ kind: 'terminate', instance }, { token: 'by somebody' });
      // Wait until no stale read still shows the instance.
      scenario.world.time.pass(2 * (scenario.world.profile.staleMs + scenario.world.profile.stopMs));
    }
    told.push(node);
  });
  expect(new Set(told).size).toBe(3);
});

// Safety rule: in a rollback the leader returns to the old data first, and accepts no writes until a standby does too. A lost standby must
// not delay the other one.
test.each([
  ['terminate', 'before its turn'],
  ['terminate', 'while it goes back'],
  ['stop-instance', 'before its turn'],
] as const)(
  'in a rollback, a standby whose instance is lost (%s) %s does not delay the other one',
  async (kind, when) => {
    const scenario = impatient();
    expect(await scenario.runToEnd(await planned(scenario))).toMatchObject({ outcome: 'done' });
    const back = await scenario.mustPlan('rollback', '2');
    const restored: string[] = [];
    let lost: string | undefined;
    const end = await scenario.runOnce(back, scenario.hands(), (event) => {
      if (event.kind !== 'answered' || event.effect.kind !== 'convert-data') return;
      const { node, then } = event.effect;
      if (event.outcome.kind === 'done') restored.push(node);
      const isNow = when === 'before its turn' || (restored.length === 1 && node !== restored[0]);
      if (lost !== undefined || !isNow) return;
      lost = when === 'before its turn' ? then[0] : node;
      const { cloud, profile, time } = scenario.world;
      const machine = [...cloud.machines.values()].find(
        (one) => one.node === lost && one.state === 'running',
      );
      scenario.world.carryOut({ kind, instance: machine?.id ?? '' }, { token: 'by somebody' });
      time.pass(2 * (profile.staleMs + profile.stopMs));
    });
    expect(restored).toHaveLength(2);
    expect(restored).not.toContain(lost);
    expect(end).toMatchObject({ kind: 'halted', halt: { step: 'restore-data' } });
  },
);
