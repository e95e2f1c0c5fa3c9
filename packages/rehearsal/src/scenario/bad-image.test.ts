import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { playBadImage } from './bad-image.js';
import type { ScenarioContext } from './scenario.js';

test('the upgrade to the bad image gets short deadlines, and keeps the other settings', async () => {
  const plan = await new Scenario({ seed: 3, nodes: 3 }).mustPlan('upgrade', '2');
  const settings = { bakeMs: 5, deadlinesMs: { 'take-down': 7, prove: 900_000 } };
  // The session counts as interrupted, so the scenario ends with the upgrade.
  const stage = {
    session: { config: { settings }, interrupts: { readStopRequest: () => 'stop' } },
    created: { run: 'r', intent: 'create', plan, entries: [] },
  } as unknown as ScenarioContext;
  let received: unknown;
  const playing = playBadImage({
    ...stage,
    commands: {
      ...stage.commands,
      upgrade: ({ config }) => {
        received = config.settings;
        return Promise.reject(new Error('interrupted'));
      },
    },
  });
  await expect(playing).rejects.toThrow('interrupted');
  expect(received).toEqual({
    bakeMs: 5,
    deadlinesMs: { 'take-down': 7, 'start-service': 40_000, prove: 40_000 },
  });
  expect(settings.deadlinesMs).toEqual({ 'take-down': 7, prove: 900_000 });
});
