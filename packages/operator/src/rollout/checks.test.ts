import { CommandFailed } from '@moult/service';
import { expect, test } from 'vitest';
import { adoptedTarget } from '../adopted/adopted-target.js';
import { adoptedScenario, managedOf } from '../testing/adopted-scenario.js';
import { isRollbackDue, rollBackAutomatically } from './automatic-rollback.js';
import { controlRun } from './control-run.js';
import { observeCurrentRun } from '../state/current-run.js';
import type { ManagedCluster } from './managed-cluster.js';
import { planCluster } from './plan.js';
import { upgradeRequest } from './plan-rollout.js';
import { rollOut, upgradeCluster } from './upgrade.js';
import { withSteps } from '../testing/with-steps.js';

/** Creates a simulated cluster. Its `read` opens it as a command would, with the given `checks` setting and the new image as the target. */
async function cluster() {
  const world = await adoptedScenario('');
  const read = async (checks: unknown): Promise<ManagedCluster> => {
    const session = { ...world.session, account: { ...world.session.account, checks } };
    const target = adoptedTarget(session, world.scenario.release('2'));
    const managed = await managedOf(session);
    return withSteps(
      { ...managed, runner: { ...managed.runner, report: 'off' } },
      {
        preview: () => Promise.resolve({ hasChanges: false, result: {}, target }),
        check: () => Promise.resolve(target),
        prepare: () => Promise.resolve(target),
      },
    );
  };
  const resume = async (checks: unknown) => controlRun(await read(checks), { kind: 'resume', because: 'ok' });
  return { ...world, read, resume };
}

const canary = { approval: 'canary' };
const awaitsApproval = { kind: 'needs-operator', outcome: { reasons: ['paused', 'approval-required'] } };

test('plan lists the checks, upgrade exits with 3 after the canary, and resume approves', async () => {
  const { read, resume, lines, stopped } = await cluster();
  await planCluster(await read(canary));
  expect(lines.join('\n')).toContain('approval: after the canary');
  await expect(upgradeCluster(await read(canary))).rejects.toMatchObject(awaitsApproval);
  await expect(upgradeCluster(await read(canary))).rejects.toMatchObject(awaitsApproval);
  expect(new Set(stopped).size).toBe(1);
  await resume(canary);
  expect(lines.join('\n')).toContain('approved by test');
});

test('a command that confirms every prompt, as with --yes, approves no node', async () => {
  const { read, stopped } = await cluster();
  const managed = await read(canary);
  await expect(
    rollOut(managed.forCommand('upgrade'), upgradeRequest(managed.forCommand('upgrade')), () =>
      Promise.resolve(true),
    ),
  ).rejects.toMatchObject(awaitsApproval);
  expect(new Set(stopped).size).toBe(1);
});

test.each([undefined, { approval: 'sometimes' }])(
  'a runner with the checks %j begins no further node',
  async (checks) => {
    const { read, resume, stopped } = await cluster();
    await expect(upgradeCluster(await read(canary))).rejects.toMatchObject(awaitsApproval);
    await expect(resume(checks)).rejects.toThrow('not configured here: approval');
    expect(new Set(stopped).size).toBe(1);
  },
);

test('invalid checks refuse an upgrade before any change', async () => {
  const { read, stopped } = await cluster();
  await expect(upgradeCluster(await read({ approval: 1 }))).rejects.toMatchObject({
    reasons: ['invalid-definition'],
  });
  expect(stopped).toEqual([]);
});

test('an automatic rollback exits with 3, and a refused one leaves the run paused', async () => {
  const { read } = await cluster();
  await expect(upgradeCluster(await read(canary))).rejects.toMatchObject(awaitsApproval);
  const managed = await read(canary);
  const attempt = (rollBack: () => Promise<void>) =>
    rollBackAutomatically({ ...managed.forCommand('upgrade'), rollBack }, 'alarm');
  expect(await attempt(() => Promise.reject(CommandFailed.of('no-way-back', 4, 'No downgrade.')))).toBeNull();
  expect((await observeCurrentRun(managed.records)).progress.phase.kind).toBe('paused');
  expect(await attempt(() => Promise.resolve())).toMatchObject({
    kind: 'needs-operator',
    outcome: { reasons: ['rolled-back'] },
  });
});

test('no automatic rollback starts after Ctrl-C', async () => {
  const managed = (await (await cluster()).read(canary)).forCommand('upgrade');
  const end = { kind: 'paused', because: '', check: { name: 'alarms', at: 'bake', rollback: true } } as const;
  const interrupts = { ...managed.runner.interrupts, readStopRequest: () => 'safe-point' as const };
  expect(isRollbackDue(managed, end)).toBe(true);
  expect(isRollbackDue({ ...managed, runner: { ...managed.runner, interrupts } }, end)).toBe(false);
});

test('a run that keeps the image is not rolled back automatically', async () => {
  const { read } = await cluster();
  const managed = await read(canary);
  const target = await managed.forCommand('upgrade').prepare(null);
  const keeping = { ...target, origin: () => Promise.resolve({ keepsImage: true } as const) };
  await expect(
    upgradeCluster(withSteps(managed, { prepare: () => Promise.resolve(keeping) })),
  ).rejects.toMatchObject(awaitsApproval);
  const rollBack = () => Promise.reject(new Error('a rollback was started'));
  expect(await rollBackAutomatically({ ...managed.forCommand('upgrade'), rollBack }, 'alarm')).toBeNull();
});
