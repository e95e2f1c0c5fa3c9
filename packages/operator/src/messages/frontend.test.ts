import type { RunEvent } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { adoptedTarget } from '../adopted/adopted-target.js';
import { planRollout } from '../rollout/plan-rollout.js';
import { startRun } from '../rollout/run-rollout.js';
import { adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { createTestFrontend } from '../testing/test-frontend.js';

test("the front end receives the events and the end of an adopted cluster's upgrade", async () => {
  const { scenario, session } = await adoptedScenario('');
  const managed = await managedOf(session, { writes: false });
  const { last } = managed;
  const { image, serviceVersion } = scenario.release('2');
  const target = adoptedTarget(session, { image, serviceVersion });
  const planned = await planRollout(target, { intent: 'upgrade', last });
  if (planned.kind !== 'planned') throw new Error('nothing was planned');
  const recorded = { data: [] as object[], events: [] as RunEvent[] };
  const frontend = createTestFrontend({ onResult: (one) => recorded.data.push(one) });
  const onEvent = (event: RunEvent) => void recorded.events.push(event);
  await startRun(
    { ...managed, runner: { ...managed.runner, report: 'off', frontend, onEvent } }.forCommand('upgrade'),
    {
      target,
      planned,
      last,
    },
  );
  const facts = recorded.events.flatMap((event) =>
    event.kind === 'recorded' ? [event.entry.fact.kind] : [],
  );
  expect([facts[0], facts.at(-1)]).toEqual(['plan-accepted', 'finished']);
  expect(recorded.data).toMatchObject([
    { runs: [{ intent: 'upgrade', end: { kind: 'finished', outcome: 'done' } }] },
  ]);
});
