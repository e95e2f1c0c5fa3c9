import { expect, test } from 'vitest';
import { cloudWithGroup, named, only } from '../testing/paper-group.js';

/** Creates a group whose three sizes are 2 and whose processes are suspended. */
async function suspendedGroup() {
  const cloud = await cloudWithGroup();
  const { scaling } = cloud;
  await scaling('UpdateAutoScalingGroup', `${named}&MinSize=2&MaxSize=2`);
  await scaling('SuspendProcesses');
  const one = `${named}&InstanceIds.member.1=${cloud.first}`;
  return {
    ...cloud,
    enter: (decrement = false) =>
      scaling('EnterStandby', `${one}&ShouldDecrementDesiredCapacity=${decrement}`),
    exit: () => scaling('ExitStandby', one),
    terminate: (id: string, decrement = false) =>
      scaling(
        'TerminateInstanceInAutoScalingGroup',
        `InstanceId=${id}&ShouldDecrementDesiredCapacity=${decrement}`,
      ),
  };
}

const busy = { code: 'ScalingActivityInProgress' };

test('an instance in standby gets a successor once Launch is resumed, and no second one when it is terminated', async () => {
  const { scaling, enter, terminate, later, states, first } = await suspendedGroup();
  await enter();
  await later(500);
  expect(states()).toEqual(['EnteringStandby', 'InService']);
  await later();
  expect(states()).toEqual(['Standby', 'InService']);
  await scaling('ResumeProcesses', only('Launch'));
  await later();
  expect(states()).toEqual(['Standby', 'InService', 'InService']);
  await terminate(first);
  expect(await later()).not.toContain(first);
  expect(states()).toEqual(['InService', 'InService']);
});

test('a launch that has begun finishes while Launch is suspended, and blocks the termination of its instance', async () => {
  const { scaling, enter, terminate, later, states } = await suspendedGroup();
  await enter();
  await scaling('ResumeProcesses', only('Launch'));
  const [, , successor = ''] = await later(500);
  await scaling('SuspendProcesses', only('Launch'));
  expect(states()[2]).toBe('Pending');
  await expect(terminate(successor)).rejects.toMatchObject(busy);
  await later();
  expect(states()[2]).toBe('InService');
});

test('an instance leaves standby only while Launch is resumed and the maximum size allows it', async () => {
  const { scaling, enter, exit, later, states, first, second } = await suspendedGroup();
  await enter();
  await later();
  await expect(exit()).rejects.toThrow('while Launch is suspended');
  await scaling('ResumeProcesses', only('Launch'));
  await expect(exit()).rejects.toThrow('max size:2');
  await scaling('UpdateAutoScalingGroup', `${named}&MinSize=1&DesiredCapacity=1`);
  await exit();
  expect([await later(), states()]).toEqual([
    [first, second],
    ['InService', 'InService'],
  ]);
  expect(await scaling('DescribeAutoScalingGroups', '')).toContain('<DesiredCapacity>2<');
  await expect(exit()).rejects.toThrow(`The instance ${first} is not in Standby.`);
});

test.each(['stopped', 'marked unhealthy'])(
  'an instance that is %s in standby stays, and is terminated on its return although Terminate is suspended',
  async (how) => {
    const { scaling, call, enter, exit, later, first } = await suspendedGroup();
    await scaling('UpdateAutoScalingGroup', `${named}&MinSize=1`);
    await enter(true);
    await scaling('ResumeProcesses');
    if (how === 'stopped') await call('StopInstances', `InstanceId.1=${first}`);
    else await scaling('SetInstanceHealth', `InstanceId=${first}&HealthStatus=Unhealthy`);
    expect(await later()).toContain(first);
    await scaling('SuspendProcesses', only('Terminate'));
    await exit();
    expect(await later()).not.toContain(first);
    expect(await scaling('DescribeScalingActivities')).toContain('<StatusCode>Cancelled<');
  },
);

test('a decrement below the minimum size is refused and changes nothing', async () => {
  const { enter, terminate, later, states, first } = await suspendedGroup();
  await expect(enter(true)).rejects.toThrow('min size:2');
  await expect(terminate(first, true)).rejects.toThrow('min size:2');
  await later();
  expect(states()).toEqual(['InService', 'InService']);
});

test('repeated calls are refused', async () => {
  const { enter, terminate, later, first } = await suspendedGroup();
  await enter();
  await expect(enter()).rejects.toThrow(`The instance ${first} is not in InService.`);
  await expect(terminate(first)).rejects.toMatchObject(busy);
  await later();
  await terminate(first);
  await expect(terminate(first)).rejects.toMatchObject(busy);
  await later();
  await expect(terminate(first)).rejects.toThrow('No managed instance found');
});

test('the termination of an instance in service is accepted while Terminate is suspended, and happens afterwards', async () => {
  const { scaling, enter, terminate, later, states, first, second } = await suspendedGroup();
  await terminate(first);
  expect([await later(), states()]).toEqual([
    [first, second],
    ['InService', 'InService'],
  ]);
  await expect(enter()).rejects.toMatchObject(busy);
  await scaling('ResumeProcesses', only('Terminate'));
  expect(await later()).toEqual([second]);
});

test('a forced deletion terminates instances in standby', async () => {
  const { scaling, enter, later } = await suspendedGroup();
  await enter();
  await later();
  await scaling('DeleteAutoScalingGroup', `${named}&ForceDelete=true`);
  expect(await later()).toEqual([]);
});
