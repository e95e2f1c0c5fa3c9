import { describe, expect, test } from 'vitest';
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
