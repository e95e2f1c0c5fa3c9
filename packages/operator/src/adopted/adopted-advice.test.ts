import { nothingYet, replay } from '@moult/rolling-upgrade/internal';
import { breakNode, Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { adoptedHints } from '../locate/hints.js';
import { adviseOnAdopted } from './adopted-advice.js';

const hints = adoptedHints('own', { options: {}, args: [], environment: {} });

async function advise(scenario: Scenario) {
  const progress = replay(nothingYet, await scenario.world.journal.read(0));
  return adviseOnAdopted(hints, progress, await scenario.observe());
}

test('after an aborted upgrade, status names the unchanged nodes, and advises the same image', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace-root-volume' });
  const hands = scenario.hands();
  await scenario.runOnce(await scenario.mustPlan('upgrade', '2'), hands, (event) => {
    const fact = event.kind === 'recorded' ? event.entry.fact : null;
    if (fact?.kind === 'step-started' && fact.step === 'prove') hands.wish = 'now';
  });
  await scenario.ask('abort', 'later');
  await scenario.runOnce(null);
  const { repair, differences } = await advise(scenario);
  expect(repair.out).toEqual([]);
  expect(differences?.problems).toEqual(['The nodes differ: the aborted run has not changed kv-2, kv-3.']);
  expect(differences?.next.text).toMatch(/ upgrade .*--image ami-2$/);
});

test('the repair of a machine is left to the operator, and the next command only reads', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3, strategy: 'replace-root-volume' });
  await scenario.runOnce(await scenario.mustPlan('upgrade', '2'));
  expect(await advise(scenario)).toEqual({ repair: { out: [], problems: [] } });
  breakNode(scenario, 'kv-2', 'stopped');
  const { repair } = await advise(scenario);
  expect(repair.problems.slice(1)).toEqual([expect.stringMatching(/ restart .*kv-2$/)]);
  expect(repair.problems.slice(0, 1)).toEqual([expect.stringMatching(/^Decide how to repair kv-2,/)]);
  expect(repair.next?.text).toMatch(/ logs .*kv-2/);
});
