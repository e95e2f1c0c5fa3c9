import { expect, test } from 'vitest';
import { cloudWithGroup, named } from '../testing/paper-group.js';
import { resultOf } from './hooks.js';

/** Creates a group with a hook named `a`, and an instance that waits for it. Every process is then suspended. */
async function groupInWait(transition: 'LAUNCHING' | 'TERMINATING', settings = '', hooks = ['a']) {
  const cloud = await cloudWithGroup();
  const { scaling, later } = cloud;
  for (const hook of hooks) {
    const kind = `LifecycleTransition=autoscaling:EC2_INSTANCE_${transition}`;
    await scaling('PutLifecycleHook', `${named}&LifecycleHookName=${hook}&${kind}&${settings}`);
  }
  await scaling('SetDesiredCapacity', `${named}&DesiredCapacity=${transition === 'LAUNCHING' ? 3 : 1}`);
  const [first = '', , third] = await later();
  await scaling('SuspendProcesses');
  const id = third ?? first;
  const action = (hook: string) => `${named}&LifecycleHookName=${hook}&InstanceId=${id}`;
  return {
    ...cloud,
    id,
    state: () => cloud.store.scalingGroups.get('kv')?.instances.get(id)?.lifecycle,
    complete: (result: string, hook = 'a') =>
      scaling('CompleteLifecycleAction', `${action(hook)}&LifecycleActionResult=${result}`),
    heartbeat: () => scaling('RecordLifecycleActionHeartbeat', action('a')),
  };
}

test('a launch waits for every hook, and an action can be completed only once', async () => {
  const { complete, heartbeat, later, state } = await groupInWait('LAUNCHING', '', ['a', 'b']);
  await complete('CONTINUE');
  await expect(complete('CONTINUE')).rejects.toThrow('No active Lifecycle Action');
  await expect(heartbeat()).rejects.toThrow('No active Lifecycle Action');
  await later();
  expect(state()).toBe('Pending:Wait');
  await complete('CONTINUE', 'b');
  await later(500);
  expect(state()).toBe('Pending:Proceed');
  await later(500);
  expect(state()).toBe('InService');
});

test('one abandoned action cancels the launch, although Terminate is suspended', async () => {
  const { scaling, complete, later, id } = await groupInWait('LAUNCHING', '', ['a', 'b']);
  await complete('ABANDON');
  await expect(complete('CONTINUE', 'b')).rejects.toThrow('No active Lifecycle Action');
  expect(await later()).not.toContain(id);
  expect(await scaling('DescribeScalingActivities')).toContain(
    '<StatusCode>Cancelled</StatusCode><StatusMessage>A lifecycle action was abandoned.',
  );
});

test.each([
  ['', undefined],
  ['DefaultResult=CONTINUE', 'InService'],
])(
  'a heartbeat restarts the timeout, after which the default result applies: %j',
  async (settings, after) => {
    const { heartbeat, later, state } = await groupInWait('LAUNCHING', `HeartbeatTimeout=30&${settings}`);
    await later(20_000);
    await heartbeat();
    await later(29_000);
    expect(state()).toBe('Pending:Wait');
    await later();
    expect(state()).toBe(after);
  },
);

test.each([
  [30, 3000],
  [7200, 172_800],
])('heartbeats cannot extend a timeout of %d s beyond %d s', (heartbeatSeconds, limit) => {
  const transition = 'autoscaling:EC2_INSTANCE_LAUNCHING';
  const hook = { name: 'a', transition, heartbeatSeconds, defaultResult: 'ABANDON' } as const;
  const action = { hook, startedAt: 0, heartbeatAt: limit * 1000 - 1 };
  expect([resultOf(action, limit * 1000 - 1), resultOf(action, limit * 1000)]).toEqual([
    undefined,
    'ABANDON',
  ]);
});

test.each(['CONTINUE', 'ABANDON'])(
  'a terminating instance runs until its action ends with %s',
  async (result) => {
    const { store, complete, later, state, id } = await groupInWait('TERMINATING');
    expect([state(), store.instances.get(id)?.state]).toEqual(['Terminating:Wait', 'running']);
    await complete(result);
    await later(500);
    expect(state()).toBe('Terminating:Proceed');
    expect(await later()).not.toContain(id);
  },
);

test.each(['LAUNCHING', 'TERMINATING'] as const)(
  'deleting a %s hook terminates the instance that waits',
  async (kind) => {
    const { scaling, later, id } = await groupInWait(kind, 'DefaultResult=CONTINUE');
    await scaling('DeleteLifecycleHook', `${named}&LifecycleHookName=a`);
    expect(await later()).not.toContain(id);
  },
);

test('a forced deletion waits for no hook', async () => {
  const { scaling, later } = await groupInWait('TERMINATING');
  await scaling('DeleteAutoScalingGroup', `${named}&ForceDelete=true`);
  expect(await later()).toEqual([]);
});

test('a return from standby skips launch hooks, but a termination in standby waits for its hooks', async () => {
  const { scaling, later, states, first, second } = await cloudWithGroup();
  for (const kind of ['LAUNCHING', 'TERMINATING']) {
    const hook = `LifecycleHookName=${kind}&LifecycleTransition=autoscaling:EC2_INSTANCE_${kind}`;
    await scaling('PutLifecycleHook', `${named}&${hook}`);
  }
  const one = `${named}&InstanceIds.member.1=${first}`;
  await scaling('EnterStandby', `${one}&InstanceIds.member.2=${second}&ShouldDecrementDesiredCapacity=true`);
  await later();
  await scaling('ExitStandby', one);
  await scaling(
    'TerminateInstanceInAutoScalingGroup',
    `InstanceId=${second}&ShouldDecrementDesiredCapacity=false`,
  );
  await later();
  expect(states()).toEqual(['InService', 'Terminating:Wait']);
});

test.each([
  ['PutLifecycleHook', 'LifecycleHookName=new', 'ValidationError'],
  ['PutLifecycleHook', 'LifecycleHookName=a&HeartbeatTimeout=29', 'ValidationError'],
  ['PutLifecycleHook', 'LifecycleHookName=a&NotificationTargetARN=arn', 'UnsupportedOperation'],
  ['DeleteLifecycleHook', 'LifecycleHookName=other', 'ValidationError'],
])('%s with %s is refused with %s', async (action, params, code) => {
  const { scaling } = await groupInWait('LAUNCHING');
  await expect(scaling(action, `${named}&${params}`)).rejects.toMatchObject({ code });
});
