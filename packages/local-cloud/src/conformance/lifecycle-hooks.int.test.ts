import { setTimeout as sleep } from 'node:timers/promises';
import {
  CompleteLifecycleActionCommand,
  DescribeLifecycleHooksCommand,
  type Instance,
  PutLifecycleHookCommand,
  type PutLifecycleHookCommandInput,
  RecordLifecycleActionHeartbeatCommand,
} from '@aws-sdk/client-auto-scaling';
import { describe, expect } from 'vitest';
import { type Place, waitForState } from './place.js';
import { row } from './row.js';
import { createGroup, createTemplate, scalingGuide, type TestGroup } from './scaling-group.js';
import type { Target } from './target.js';
import { usePlace } from './use-place.js';
import { catchRefusal } from './wait.js';

let target: Target;
let place: Place;
let LaunchTemplateId: string;
usePlace(61, {
  begin: async (fixture) => {
    ({ target, place } = fixture);
    LaunchTemplateId = await createTemplate(target, place);
  },
});

const doc = scalingGuide('lifecycle-hooks-overview');
const LifecycleHookName = 'hook';

const createEmptyGroup = (label: string) =>
  createGroup(target, label, {
    LaunchTemplate: { LaunchTemplateId },
    VPCZoneIdentifier: place.subnetId,
    MinSize: 0,
  });

/** Adds a hook to an empty group, and then has the group launch one instance. */
async function launchWithHook(
  group: TestGroup,
  transition: 'LAUNCHING' | 'TERMINATING',
  settings: Partial<PutLifecycleHookCommandInput> = {},
): Promise<void> {
  const LifecycleTransition = `autoscaling:EC2_INSTANCE_${transition}`;
  await target.scaling.send(
    new PutLifecycleHookCommand({ ...settings, ...group.named, LifecycleHookName, LifecycleTransition }),
  );
  await group.update({ MinSize: 1 });
}

function complete({ named }: TestGroup, instance: Instance | undefined, LifecycleActionResult: string) {
  const action = { ...named, LifecycleHookName, InstanceId: instance?.InstanceId };
  return target.scaling.send(new CompleteLifecycleActionCommand({ ...action, LifecycleActionResult }));
}

// The shortest heartbeat timeout is 30 seconds, so the other tests run during that wait.
describe('lifecycle hooks', { concurrent: true }, () => {
  row('a heartbeat restarts the timeout, after which the default result applies', { doc }, async () => {
    await using group = await createEmptyGroup('timeout');
    await launchWithHook(group, 'LAUNCHING', { HeartbeatTimeout: 30, DefaultResult: 'CONTINUE' });
    const [instance] = await group.waitFor('Pending:Wait');
    await sleep(3000);
    const heartbeatAt = Date.now();
    await target.scaling.send(
      new RecordLifecycleActionHeartbeatCommand({
        ...group.named,
        LifecycleHookName,
        InstanceId: instance?.InstanceId,
      }),
    );
    expect(await group.waitFor('InService')).toMatchObject([{ InstanceId: instance?.InstanceId }]);
    expect(Date.now() - heartbeatAt).toBeGreaterThanOrEqual(30_000);
  });

  row(
    'a launch waits for its hook, blocks a termination, and finishes while Launch is suspended',
    { doc },
    async () => {
      await using group = await createEmptyGroup('launch');
      await launchWithHook(group, 'LAUNCHING');
      const { LifecycleHooks } = await target.scaling.send(new DescribeLifecycleHooksCommand(group.named));
      expect(LifecycleHooks).toMatchObject([
        { HeartbeatTimeout: 3600, GlobalTimeout: 172_800, DefaultResult: 'ABANDON' },
      ]);
      const [instance] = await group.waitFor('Pending:Wait');
      await group.suspend('Launch');
      expect(await catchRefusal(group.terminate(instance))).toBe('ScalingActivityInProgressFault');
      await complete(group, instance, 'CONTINUE');
      expect(await group.waitFor('InService')).toMatchObject([{ InstanceId: instance?.InstanceId }]);
      expect(await catchRefusal(complete(group, instance, 'CONTINUE'))).toBe('ValidationError');
    },
  );

  row(
    'an abandoned launch is terminated although Terminate is suspended',
    { doc: scalingGuide('suspend-resume-considerations') },
    async () => {
      await using group = await createEmptyGroup('abandon');
      await launchWithHook(group, 'LAUNCHING');
      const [instance] = await group.waitFor('Pending:Wait');
      await group.suspend('Launch', 'Terminate');
      await complete(group, instance, 'ABANDON');
      await waitForState(target, instance?.InstanceId ?? '', 'terminated');
      expect((await group.activities()).at(-1)?.StatusCode).toBe('Cancelled');
    },
  );

  row(
    'an instance that is terminated in standby runs until its termination hook is completed',
    { doc },
    async () => {
      await using group = await createEmptyGroup('drain');
      await launchWithHook(group, 'TERMINATING');
      const [instance] = await group.waitFor('InService');
      await group.suspend('Launch');
      await group.enterStandby(instance);
      await group.waitFor('Standby');
      await group.terminate(instance);
      await group.waitFor('Terminating:Wait');
      await waitForState(target, instance?.InstanceId ?? '', 'running');
      expect(await catchRefusal(group.terminate(instance))).toBe('ScalingActivityInProgressFault');
      await complete(group, instance, 'CONTINUE');
      await waitForState(target, instance?.InstanceId ?? '', 'terminated');
    },
  );
});
