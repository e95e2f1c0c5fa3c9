import type { ObservedService } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { adoptedTarget } from '../adopted/adopted-target.js';
import { adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { controlRun } from './control-run.js';
import type { ManagedCluster } from './managed-cluster.js';
import { upgradeCluster } from './upgrade.js';
import { withSteps } from '../testing/with-steps.js';

const hour = 3_600_000;
const catchUp = { node: 'kv-2', setting: 'oplog window', windowMs: 2 * hour, remedy: 'Enlarge it' };

/** An upgrade that is paused after its canary. A member can catch up after two hours. */
async function paused(seen: Partial<ObservedService> = { catchUp }) {
  const world = await adoptedScenario('');
  const session = { ...world.session, account: { ...world.session.account, checks: { approval: 'canary' } } };
  const target = adoptedTarget(session, world.scenario.release('2'));
  const { deployment } = target;
  const observe = async () => {
    const observation = await deployment.report.observe();
    return { ...observation, service: { ...observation.service, ...seen } };
  };
  const read = async (): Promise<ManagedCluster> => {
    const managed = await managedOf(session);
    return withSteps(
      { ...managed, runner: { ...managed.runner, report: 'off' } },
      {
        check: () => Promise.resolve(target),
        prepare: () => Promise.resolve(target),
        resume: () => Promise.resolve({ ...deployment, report: { ...deployment.report, observe } }),
      },
    );
  };
  await expect(upgradeCluster(await read())).rejects.toMatchObject({ kind: 'needs-operator' });
  return {
    progress: async () => (await read()).last.progress,
    resume: async (deadlinesMs: Record<string, number>) =>
      controlRun(await read(), { kind: 'resume', because: 'large', deadlinesMs }),
  };
}

test('resume journals higher deadlines; those of steps with every member up need no log', async () => {
  const { resume, progress } = await paused();
  const deadlinesMs = { prove: hour, 'save-snapshot': 5 * hour };
  await resume(deadlinesMs);
  expect(await progress()).toMatchObject({ deadlinesMs });
});

test.each([
  ['outlast the log', { catchUp }],
  ['a plan would only warn of', { catchUp: { ...catchUp, warnsOnly: true as const } }],
  ['cannot be compared with the log', { members: [] }],
])('deadlines that %s are refused, and the run stays as it was', async (_, seen) => {
  const { resume, progress } = await paused(seen);
  const before = await progress();
  await expect(resume({ prove: 1.9 * hour })).rejects.toMatchObject({
    exitCode: 4,
    reasons: ['unsafe-setting'],
  });
  expect(await progress()).toEqual(before);
});

test('an unknown step, and a deadline that is lower, too high or no number, are refused', async () => {
  const { resume } = await paused();
  for (const deadlinesMs of [{ proof: hour }, { prove: 1 }, { prove: 25 * hour }, { prove: NaN }])
    await expect(resume(deadlinesMs)).rejects.toMatchObject({ exitCode: 1, reasons: ['invalid-input'] });
});
