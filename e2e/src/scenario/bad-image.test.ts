import { rollback, upgrade } from '@moult/cli';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test, vi } from 'vitest';
import { badImage } from './bad-image.js';
import type { ScenarioContext } from './scenario.js';

vi.mock('@moult/cli', async (original) => ({ ...(await original()), upgrade: vi.fn(), rollback: vi.fn() }));
vi.mock('../watch/journal.js', () => ({ readRun: () => Promise.resolve(null) }));

test('only the upgrade to the bad image gets the short deadlines', async () => {
  const plan = await new Scenario({ seed: 3, nodes: 3 }).mustPlan('upgrade', '2');
  const settings = { bakeMs: 5, deadlinesMs: { 'take-down': 7, prove: 900_000 } };
  await badImage.play({
    session: { config: { settings }, interrupts: { first: new AbortController().signal } },
    created: { run: 'r', intent: 'create', plan, entries: [] },
    say: () => undefined,
  } as unknown as ScenarioContext);
  expect(vi.mocked(upgrade).mock.lastCall?.[0].config.settings).toEqual({
    bakeMs: 5,
    deadlinesMs: { 'take-down': 7, 'start-service': 40_000, prove: 40_000 },
  });
  expect(vi.mocked(rollback).mock.lastCall?.[0].config.settings).toEqual({
    bakeMs: 5,
    deadlinesMs: { 'take-down': 7, prove: 900_000 },
  });
});
