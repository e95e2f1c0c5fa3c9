import { expect, test } from 'vitest';
import { cloudWithGroup, type GroupCloud, named, only, template } from '../testing/paper-group.js';

const failures: Readonly<Record<string, (cloud: GroupCloud) => Promise<unknown>>> = {
  'is stopped': ({ call, first }) => call('StopInstances', `InstanceId.1=${first}`),
  'is terminated': ({ call, first }) => call('TerminateInstances', `InstanceId.1=${first}`),
  'is marked unhealthy': ({ scaling, first }) =>
    scaling('SetInstanceHealth', `InstanceId=${first}&HealthStatus=Unhealthy`),
  'gets another root volume': ({ call, first }) => call('CreateReplaceRootVolumeTask', `InstanceId=${first}`),
};

async function fail(cloud: GroupCloud, how: string): Promise<void> {
  await failures[how]?.(cloud);
}

test('a group launches machines with its name, its template and its propagated tags, and they can be tagged further', async () => {
  const tags =
    'Tags.member.1.Key=Role&Tags.member.1.Value=kv&Tags.member.1.PropagateAtLaunch=true&Tags.member.2.Key=Own';
  const { host, store, call, first, second } = await cloudWithGroup(tags);
  expect([await host.machines.state(first), await host.machines.state(second)]).toEqual([
    'running',
    'running',
  ]);
  await call('CreateTags', `ResourceId.1=${first}&Tag.1.Key=More`);
  expect(store.tags.get(first)).toEqual({
    'aws:autoscaling:groupName': 'kv',
    'aws:ec2launchtemplate:id': 'lt-00000001',
    'aws:ec2launchtemplate:version': '7',
    Role: 'kv',
    More: '',
  });
});

test("a template with a network interface is launched in the group's subnet", async () => {
  const { later } = await cloudWithGroup('', { networkInterfaceSet: { item: [{ deviceIndex: '0' }] } });
  expect(await later()).toHaveLength(2);
});

test.each(Object.keys(failures))('an instance that %s is replaced', async (how) => {
  const cloud = await cloudWithGroup();
  await fail(cloud, how);
  const now = await cloud.later();
  expect(now).toEqual([cloud.second, expect.not.stringMatching(cloud.first)]);
  expect(cloud.context.work.failures).toEqual([]);
});

test.each(['HealthCheck', 'ReplaceUnhealthy', 'Terminate'])(
  'a stopped instance stays while %s is suspended, and is replaced afterwards',
  async (process) => {
    const cloud = await cloudWithGroup();
    await cloud.scaling('SuspendProcesses', only(process));
    await fail(cloud, 'is stopped');
    expect(await cloud.later()).toEqual([cloud.first, cloud.second]);
    await cloud.scaling('ResumeProcesses', only(process));
    expect(await cloud.later()).not.toContain(cloud.first);
  },
);

test.each([
  ['HealthCheck', true],
  ['ReplaceUnhealthy', false],
])(
  'after a root replacement while only %s was suspended, the instance survives: %j',
  async (process, survives) => {
    const cloud = await cloudWithGroup();
    await cloud.scaling('SuspendProcesses', only(process));
    await fail(cloud, 'gets another root volume');
    await cloud.later();
    await cloud.scaling('ResumeProcesses');
    expect((await cloud.later()).includes(cloud.first)).toBe(survives);
  },
);

test('the grace period covers a root replacement, but not a stopped instance', async () => {
  const cloud = await cloudWithGroup('HealthCheckGracePeriod=300');
  await fail(cloud, 'gets another root volume');
  expect(await cloud.later()).toContain(cloud.first);
  await fail(cloud, 'is stopped');
  expect(await cloud.later()).not.toContain(cloud.first);
});

test('the capacity follows the desired one, but does not grow while Launch is suspended', async () => {
  const { scaling, later } = await cloudWithGroup();
  await scaling('SuspendProcesses', only('Launch'));
  await scaling('SetDesiredCapacity', `${named}&DesiredCapacity=3`);
  expect(await later()).toHaveLength(2);
  await scaling('ResumeProcesses');
  expect(await later()).toHaveLength(3);
  await scaling('UpdateAutoScalingGroup', `${named}&MaxSize=1`);
  expect(await later()).toHaveLength(1);
});

test('a failed launch is listed as an activity and retried', async () => {
  const { context, scaling, later } = await cloudWithGroup();
  context.faults.add({ kind: 'capacity', name: 'full' });
  await scaling('SetDesiredCapacity', `${named}&DesiredCapacity=3`);
  await later();
  expect(await scaling('DescribeScalingActivities')).toContain('<StatusCode>Failed</StatusCode>');
  context.faults.remove('full');
  expect(await later(12_000)).toHaveLength(3);
});

test('activities are listed in pages, newest first', async () => {
  const { scaling, first, second } = await cloudWithGroup();
  const newest = await scaling('DescribeScalingActivities', `${named}&MaxRecords=1`);
  expect([newest.includes(first), newest.includes(second)]).toEqual([false, true]);
  const token = encodeURIComponent(/<NextToken>(.*)<\/NextToken>/.exec(newest)?.[1] ?? '');
  const rest = await scaling('DescribeScalingActivities', `${named}&MaxRecords=1&NextToken=${token}`);
  expect([rest.includes(first), rest.includes(second)]).toEqual([true, false]);
});

test('a detached instance keeps running, and is managed again once it is attached', async () => {
  const cloud = await cloudWithGroup();
  const { scaling, later, first, second, store } = cloud;
  const one = `${named}&InstanceIds.member.1=${first}`;
  await scaling('DetachInstances', `${one}&ShouldDecrementDesiredCapacity=true`);
  expect(await later()).toEqual([first, second]);
  expect(store.tags.get(first)).not.toHaveProperty(['aws:autoscaling:groupName']);
  await scaling('AttachInstances', one);
  expect(await later()).toEqual([first, second]);
  await fail(cloud, 'is stopped');
  expect(await later()).not.toContain(first);
});

test('only a forced deletion removes a group with instances, and it frees their machines and addresses', async () => {
  const { scaling, later, host, store, launch, first } = await cloudWithGroup();
  const [address = ''] = store.instances.get(first)?.network.assigned ?? [];
  await expect(scaling('DeleteAutoScalingGroup')).rejects.toMatchObject({ code: 'ResourceInUse' });
  await scaling('SuspendProcesses');
  await scaling('DeleteAutoScalingGroup', `${named}&ForceDelete=true`);
  expect([await later(), store.scalingGroups.size]).toEqual([[], 0]);
  expect(await host.machines.state(first)).toBe('absent');
  expect(await launch(`SubnetId=subnet-00000001&PrivateIpAddress=${address}`)).not.toBe('');
});

test.each([
  ['StartInstanceRefresh', named, 'UnsupportedOperation'],
  ['UpdateAutoScalingGroup', `${named}&MaxInstanceLifetime=86400`, 'UnsupportedOperation'],
  ['SetDesiredCapacity', `${named}&DesiredCapacity=4`, 'ValidationError'],
  ['SuspendProcesses', only('Reboot'), 'ValidationError'],
  ['SuspendProcesses', 'AutoScalingGroupName=other', 'ValidationError'],
  ['CreateAutoScalingGroup', `${named}&${template}&MinSize=0&MaxSize=0`, 'AlreadyExists'],
])('%s with %s is refused with %s', async (action, params, code) => {
  const { scaling } = await cloudWithGroup();
  await expect(scaling(action, params)).rejects.toMatchObject({ code });
});
