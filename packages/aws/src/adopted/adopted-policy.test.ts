import { expect, test } from 'vitest';
import { allows } from '../permissions/allows.js';
import { adoptedPolicy } from './adopted-policy.js';

const node = { zone: 'eu-central-1a', address: '10.0.0.1', data: '/data' };
const mount = { at: '/data', uuid: 'u', type: 'ext4', options: 'defaults' };
const scope = {
  partition: 'aws',
  account: '123456789012',
  region: 'eu-central-1',
  stateBucket: 'moult-state',
  site: {
    name: 'kv',
    unit: 'etcd',
    nodes: [{ ...node, mount, name: 'kv-1', instance: 'i-1', volume: 'vol-data' }],
  },
};
const policy = adoptedPolicy(scope);

const may = (action: string, resource: string, context: Readonly<Record<string, string>> = {}): boolean =>
  allows(policy, {
    action: `ec2:${action}`,
    resource: `arn:aws:ec2:eu-central-1:${resource.startsWith('snapshot') ? '' : '123456789012'}:${resource}`,
    context,
  });

const ours = { 'aws:ResourceTag/moult:environment': '_adopted', 'aws:ResourceTag/moult:cluster': 'kv' };

// Safety rule: this policy can neither terminate an instance nor detach a volume, and EC2 never deletes an attached volume.
test.each([
  ['CreateReplaceRootVolumeTask', 'instance/i-1', true],
  ['CreateReplaceRootVolumeTask', 'instance/i-2', false],
  ['TerminateInstances', 'instance/i-1', false],
  ['CreateSnapshot', 'volume/vol-data', true],
  // A root volume that the upgrade has just created. The policy must allow snapshotting it, which a rollback does first.
  ['CreateSnapshot', 'volume/vol-new', true],
  ['DeleteVolume', 'volume/vol-data', false],
  ['DetachVolume', 'volume/vol-data', false],
  ['DeleteSnapshot', 'snapshot/snap-1', false],
  ['CreateTags', 'snapshot/snap-1', false],
])('%s on %s: %j', (action, resource, isAllowed) => {
  expect(may(action, resource)).toBe(isAllowed);
});

test.each(['DeleteSnapshot snapshot/snap-1', 'DeleteVolume volume/vol-root'])(
  '%s: only on resources with this cluster’s tags',
  (what) => {
    const [action = '', resource = ''] = what.split(' ');
    expect(may(action, resource, ours)).toBe(true);
    const other = { ...ours, 'aws:ResourceTag/moult:cluster': 'other' };
    expect(may(action, resource, other)).toBe(false);
  },
);

test('only the Auto Scaling groups of the nodes may be suspended', () => {
  const held = adoptedPolicy({ ...scope, groups: ['kv-1'] });
  const mayHold = (name: string, by = held): boolean =>
    ['autoscaling:SuspendProcesses', 'autoscaling:ResumeProcesses'].every((action) =>
      allows(by, {
        action,
        resource: `arn:aws:autoscaling:eu-central-1:123456789012:autoScalingGroup:a1b2:autoScalingGroupName/${name}`,
        context: {},
      }),
    );
  expect([mayHold('kv-1'), mayHold('web'), mayHold('kv-1', policy)]).toEqual([true, false, false]);
  for (const action of ['autoscaling:DescribeAutoScalingGroups', 'autoscaling:DescribeInstanceRefreshes'])
    expect(allows(held, { action, resource: '*', context: {} })).toBe(true);
});

test.each([
  ['/orders/token', 'parameter/orders/token'],
  ['token', 'parameter/token'],
  ['arn:aws:ssm:eu-central-1:123456789012:parameter/token', 'parameter/token'],
])('the only readable SSM parameter is %s, which has the token', (parameter, resource) => {
  const reads = (name: string, by = adoptedPolicy({ ...scope, parameter })): boolean =>
    allows(by, {
      action: 'ssm:GetParameter',
      resource: `arn:aws:ssm:eu-central-1:123456789012:${name}`,
      context: {},
    });
  expect([reads(resource), reads('parameter/other'), reads(resource, policy)]).toEqual([true, false, false]);
});

test('the state bucket is usable only if its expected owner has it', () => {
  const resource = 'arn:aws:s3:::moult-state/moult/_adopted/kv/cluster.json';
  const mayWrite = (stateBucketOwner?: string) =>
    [scope.account, '222222222222'].map((owner) =>
      allows(adoptedPolicy({ ...scope, stateBucketOwner }), {
        action: 's3:PutObject',
        resource,
        context: { 'aws:ResourceAccount': owner },
      }),
    );
  expect(mayWrite()).toEqual([true, false]);
  expect(mayWrite('222222222222')).toEqual([false, true]);
});
