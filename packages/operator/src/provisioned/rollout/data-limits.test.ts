import { nothingYet, type Refusal } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { type LimitVerdict, requireCapability } from '@moult/service';
import { expect, test } from 'vitest';
import { recordControl } from '../../rollout/control-run.js';
import { observeCurrentRun, journalOf, runToResume } from '../../state/current-run.js';
import { BackupAccount } from '../../testing/backup-account.js';
import { recordHaltedRun } from '../../testing/stopped-run.js';
import { description } from '../../testing/test-session.js';
import { recordsOf, runnerOf } from '../session/cluster-session.js';
import { adviseRefusal } from './advise-refusal.js';
import { stackTarget } from './stack-target.js';
import { admitStep } from '../../testing/run-commands.js';

const alarm = { node: 'kv-1', setting: 'alarm', value: 'NOSPACE', because: 'full' };
const refused = { kind: 'refused', because: 'Too small.' } as const;

async function setUp(verdict: LimitVerdict) {
  const { session: base, steps } = new BackupAccount();
  const limits = {
    check: () => Promise.resolve(verdict),
    clearAlarm: () => Promise.resolve(void steps.push('clear')),
    checkSnapshot: () => null,
  };
  const provisioning = { ...requireCapability(base.release.service, 'provisioning'), limits };
  const service = { ...base.release.service, provisioning };
  const session = { ...base, release: { ...base.release, service, serviceSettings: {} } };
  const plan = await recordHaltedRun(session);
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  scenario.world.service.unsafe = [alarm];
  const observed = await scenario.observe();
  const image = { image: plan.image, serviceVersion: '1.8.7' } as Parameters<typeof stackTarget>[1]['image'];
  const target = stackTarget(admitStep(session), { description, image, strategy: 'swap', observed });
  const execute = () =>
    target.deployment.execute('run', plan, () => Promise.reject(new Error('the run began')));
  return { session, steps, target, observed, execute, last: await observeCurrentRun(recordsOf(session)) };
}

test('limits that the data exceeds refuse an upgrade and a rollback, but no repair', async () => {
  const { target, last } = await setUp(refused);
  for (const intent of ['upgrade', 'rollback'] as const)
    await expect(target.observe({ intent, last })).rejects.toMatchObject({
      reasons: ['setting-refused'],
      next: undefined,
    });
  expect((await target.observe({ intent: 'heal', last })).observation.service.unsafe).toEqual([alarm]);
});

test('a run whose limits the data has outgrown can be aborted, but not resumed', async () => {
  const { session, execute, last } = await setUp(refused);
  await expect(execute()).rejects.toMatchObject({ next: expect.stringContaining('abort') as string });
  const journal = journalOf(recordsOf(session), runToResume(last).run);
  await recordControl(runnerOf(session), journal, { kind: 'abort', because: 'quota' });
  await expect(execute()).rejects.toThrow('the run began');
});

test('a change that cures an alarm is planned without it, and clears it before the run', async () => {
  const { target, last, steps, execute } = await setUp({ kind: 'cures', says: 'It is cleared.' });
  const { observation } = await target.observe({ intent: 'upgrade', last });
  expect(observation.service).toMatchObject({ unsafe: [], cautions: ['It is cleared.'] });
  expect(steps).toEqual([]);
  await expect(execute()).rejects.toThrow('the run began');
  expect(steps).toEqual(['clear']);
});

test('after an abort, an alarm that blocks every rollout ends the advice', async () => {
  const { session, observed: seen, last } = await setUp(refused);
  const phase = { kind: 'finished', outcome: 'aborted', left: ['kv-1'] } as const;
  const aborted = { ...last, progress: { ...nothingYet, phase } };
  const refusals: Refusal[] = [{ kind: 'unsafe-setting', setting: alarm }];
  for (const intent of ['upgrade', 'rollback'] as const)
    expect(
      adviseRefusal({ ...session, current: 'infra-v1' }, { intent, last: aborted }, { refusals, seen }).next,
    ).toBeUndefined();
});
