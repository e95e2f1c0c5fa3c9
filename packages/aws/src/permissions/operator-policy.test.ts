import { describe, expect, test } from 'vitest';
import { backupKeyFolder } from '../ssm/parameter-folders.js';
import { allows } from './allows.js';
import { neededActions } from './actions.js';
import { environmentActions } from './environment-actions.js';
import { creatingActions } from './creating-actions.js';
import { operatorPolicy, type PolicyScope } from './operator-policy.js';
import { stackActions } from './stack-actions.js';

const scope: PolicyScope = {
  account: '123456789012',
  region: 'eu-central-1',
  environment: 'prod',
  cluster: 'consul',
  stateBucket: 'moult-state',
  image: 'consul',
  keyPair: 'operator',
};
const policy = operatorPolicy(scope);

type Context = Readonly<Record<string, string>>;

const tagged = (key: 'Resource' | 'Request', environment: string, cluster: string): Context => ({
  [`aws:${key}Tag/moult:environment`]: environment,
  [`aws:${key}Tag/moult:cluster`]: cluster,
});
const own = tagged('Resource', 'prod', 'consul');
const ownNew = tagged('Request', 'prod', 'consul');
const foreign: readonly (readonly [whose: string, Context])[] = [
  ['of another environment', tagged('Resource', 'staging', 'consul')],
  ['of another cluster', tagged('Resource', 'prod', 'etcd')],
  ['without tags', {}],
];

function mayOn(action: string, resource: string, context: Context = {}): boolean {
  return allows(policy, { action, resource, context: { 'aws:ResourceAccount': scope.account, ...context } });
}

/** Whether the policy allows an action on an EC2 resource of this type. */
function may(action: string, type: string, context: Context = {}): boolean {
  const account = type === 'image' || type === 'snapshot' ? '' : scope.account;
  return mayOn(`ec2:${action}`, `arn:aws:ec2:eu-central-1:${account}:${type}/x-1`, context);
}

test('a backup may protect an image from pruning, and may not change its status', () => {
  expect(may('CreateTags', 'image', { 'aws:TagKeys': 'moult:keep-until' })).toBe(true);
  expect(may('CreateTags', 'image', { 'aws:TagKeys': 'moult:keep-until,moult:status' })).toBe(false);
});

test('the policy covers backups and their keys', () => {
  const key = `parameter/moult/prod/${backupKeyFolder('consul')}/key-1`;
  expect(mayOn('ssm:PutParameter', `arn:aws:ssm:eu-central-1:${scope.account}:${key}`)).toBe(true);
  expect(mayOn('s3:PutObject', 'arn:aws:s3:::moult-state/moult/prod/consul/backups/1/data-0')).toBe(true);
});

test('the state bucket is usable only if its expected owner has it', () => {
  const resource = 'arn:aws:s3:::moult-state/terraform/prod/consul';
  const mayWrite = (changes: Partial<PolicyScope>) =>
    [scope.account, '222222222222'].map((owner) =>
      allows(operatorPolicy({ ...scope, ...changes }), {
        action: 's3:PutObject',
        resource,
        context: { 'aws:ResourceAccount': owner },
      }),
    );
  expect(mayWrite({})).toEqual([true, false]);
  expect(mayWrite({ stateBucketOwner: '222222222222' })).toEqual([false, true]);
  // Without credentials, the account is unknown.
  expect(mayWrite({ account: '*' })).toEqual([true, true]);
});

describe('existing resources', () => {
  // Safety rule: the tag condition of the statement `Own` protects other clusters' resources.
  test.each([
    ['TerminateInstances', 'instance'],
    ['StopInstances', 'instance'],
    ['ModifyInstanceAttribute', 'instance'],
    ['AttachVolume', 'volume'],
    ['DetachVolume', 'volume'],
    ['DeleteVolume', 'volume'],
    ['DeleteSnapshot', 'snapshot'],
    ['DeleteVpc', 'vpc'],
    ['DeleteLaunchTemplate', 'launch-template'],
    ['AssignPrivateIpAddresses', 'network-interface'],
    ['RevokeSecurityGroupIngress', 'security-group'],
    ['CreateTags', 'volume'],
    ['CreateTags', 'instance'],
    ['DeleteTags', 'volume'],
  ])('%s on %s: only the cluster’s own', (action, type) => {
    expect(may(action, type, own)).toBe(true);
    for (const [whose, context] of foreign) expect(may(action, type, context), whose).toBe(false);
  });

  // Safety rule: a create action must not be allowed on other clusters' resources, as it would be if all create actions shared one
  // statement with a request tag condition.
  test.each([
    ['CreateSnapshot', 'volume'],
    ['CreateSubnet', 'vpc'],
    ['CreateRouteTable', 'vpc'],
    ['CreateSecurityGroup', 'vpc'],
    ['RunInstances', 'subnet'],
    ['RunInstances', 'security-group'],
    ['RunInstances', 'launch-template'],
    ['AuthorizeSecurityGroupIngress', 'security-group'],
  ])('%s uses only the cluster’s own %s, whatever tags the request has', (action, type) => {
    expect(may(action, type, { ...own, ...ownNew })).toBe(true);
    for (const [whose, context] of foreign) {
      expect(may(action, type, { ...context, ...ownNew }), whose).toBe(false);
    }
  });
});

describe('new resources', () => {
  const made = creatingActions.flatMap(({ actions, resourceTypes: resources }) =>
    actions.map((action) => ({ action, types: resources })),
  );

  test('they are created only with the cluster’s tags', () => {
    for (const { action, types } of made) {
      const name = action.slice('ec2:'.length);
      expect(types.some((type) => may(name, type, ownNew))).toBe(true);
      for (const type of types) {
        expect(may(name, type), `${name} ${type}`).toBe(false);
        expect(may(name, type, tagged('Request', 'staging', 'consul')), `${name} ${type}`).toBe(false);
      }
    }
  });

  test('the groups cover every creating action', () => {
    const all = [...neededActions, ...environmentActions, ...stackActions];
    const listed = all.filter(({ on }) => on === 'made with its tags' || on === 'made inside its own');
    expect(new Set(made.map(({ action }) => action))).toEqual(
      new Set(['ec2:RunInstances', ...listed.map(({ action }) => action)]),
    );
  });

  test('tags may be added at creation, but not to existing resources', () => {
    expect(may('CreateTags', 'volume', { ...ownNew, 'ec2:CreateAction': 'CreateVolume' })).toBe(true);
    expect(may('CreateTags', 'volume', ownNew)).toBe(false);
  });

  test('an instance may use only the service’s image and the operator’s key pair', () => {
    const image = (name: string): Context => ({ 'aws:ResourceTag/moult:image': name });
    expect(may('RunInstances', 'image', image('consul'))).toBe(true);
    expect(may('RunInstances', 'image', image('etcd'))).toBe(false);
    expect(may('RunInstances', 'image')).toBe(false);
    const key = 'arn:aws:ec2:eu-central-1:123456789012:key-pair';
    expect(mayOn('ec2:RunInstances', `${key}/operator`)).toBe(true);
    expect(mayOn('ec2:RunInstances', `${key}/somebody`)).toBe(false);
  });
});

describe('in an existing VPC', () => {
  const network = { vpc: 'vpc-1', subnets: ['subnet-1', 'subnet-2', 'subnet-3'] };
  const guest = operatorPolicy({ ...scope, network, hostedZone: 'Z1' });
  const can = (action: string, resource: string, context: Context = {}): boolean =>
    allows(guest, { action, resource: `arn:aws:ec2:eu-central-1:123456789012:${resource}`, context });

  // Safety rule: the operator of one cluster must not be able to change shared infrastructure.
  test('instances may be launched into its subnets, and nothing in the VPC may be changed or deleted', () => {
    expect(can('ec2:RunInstances', 'subnet/subnet-1')).toBe(true);
    expect(can('ec2:RunInstances', 'subnet/subnet-9')).toBe(false);
    expect(can('ec2:CreateSecurityGroup', 'vpc/vpc-1')).toBe(true);
    expect(can('ec2:CreateSecurityGroup', 'vpc/vpc-2')).toBe(false);
    const actions = guest.Statement.flatMap(({ Action }) => Action);
    const changing = /(Vpc|Subnet|SubnetAttribute|CidrReservation|Route(Table)?|Gateway)$/;
    expect(actions.filter((one) => changing.test(one))).toEqual([]);
  });

  test.each([
    ['ec2:RunInstances', 'subnet/subnet-1', true],
    ['ec2:CreateNetworkInterface', 'subnet/subnet-1', true],
    ['ec2:CreateSecurityGroup', 'vpc/vpc-1', true],
    ['ec2:RunInstances', 'subnet/subnet-9', false],
  ])('%s on %s, which another account shares: %j', (action, resource, isAllowed) => {
    expect(allows(guest, { action, resource: `arn:aws:ec2:eu-central-1:999999999999:${resource}` })).toBe(
      isAllowed,
    );
  });

  // Safety rule: unless the user opts in to address reservations, no command may change the subnets of an existing VPC.
  test('addresses may be reserved in its subnets only where that was asked for', () => {
    const reserving = { ...network, reservedAddresses: 'yes' } as const;
    const allowed = (one: PolicyScope['network'], action: string, id: string): boolean => {
      const resource = `arn:aws:ec2:eu-central-1:123456789012:subnet/${id}`;
      return allows(operatorPolicy({ ...scope, ...(one && { network: one }) }), {
        action,
        resource,
        context: {},
      });
    };
    for (const action of ['ec2:CreateSubnetCidrReservation', 'ec2:DeleteSubnetCidrReservation']) {
      expect(allowed(reserving, action, 'subnet-1'), action).toBe(true);
      expect(allowed(network, action, 'subnet-1'), action).toBe(false);
      expect(allowed({ ...network, reservedAddresses: 'no' }, action, 'subnet-1'), action).toBe(false);
    }
    expect(allowed(reserving, 'ec2:CreateSubnetCidrReservation', 'subnet-9')).toBe(false);
  });

  test('a holder interface is created with the cluster’s tags, and deleted by them', () => {
    expect(can('ec2:CreateNetworkInterface', 'network-interface/x', ownNew)).toBe(true);
    expect(can('ec2:CreateNetworkInterface', 'network-interface/x')).toBe(false);
    expect(can('ec2:CreateNetworkInterface', 'security-group/x', own)).toBe(true);
    expect(can('ec2:DeleteNetworkInterface', 'network-interface/x', own)).toBe(true);
    expect(can('ec2:DeleteNetworkInterface', 'network-interface/x')).toBe(false);
  });

  test('records are changed in one hosted zone', () => {
    const change = (zone: string): boolean =>
      allows(guest, {
        action: 'route53:ChangeResourceRecordSets',
        resource: `arn:aws:route53:::hostedzone/${zone}`,
      });
    expect([change('Z1'), change('Z2')]).toEqual([true, false]);
  });
});

test('a role is passed to EC2 alone, and only one of the cluster', () => {
  const role = (path: string): string => `arn:aws:iam::123456789012:role/${path}`;
  const to = (service: string): Context => ({ 'iam:PassedToService': `${service}.amazonaws.com` });
  expect(mayOn('iam:PassRole', role('moult/prod/consul/prod-consul'), to('ec2'))).toBe(true);
  expect(mayOn('iam:PassRole', role('moult/prod/consul/prod-consul'), to('lambda'))).toBe(false);
  expect(mayOn('iam:PassRole', role('moult/staging/consul/staging-consul'), to('ec2'))).toBe(false);
  expect(mayOn('iam:PassRole', role('admin'), to('ec2'))).toBe(false);
  expect(mayOn('iam:PutRolePolicy', role('admin'))).toBe(false);
});

test('a role is read by its bare name only if that name is the cluster’s', () => {
  const mayRead = (name: string): boolean => mayOn('iam:GetRole', `arn:aws:iam::123456789012:role/${name}`);
  expect(['prod-consul', 'prod-consul-eu-central-1'].map(mayRead)).toEqual([true, true]);
  expect(['prod-consul-2', 'prod-consul-2-eu-central-1', 'prod-consul2'].filter(mayRead)).toEqual([]);
});

test('records and secrets are those of the cluster', () => {
  const object = (key: string): string => `arn:aws:s3:::moult-state/${key}`;
  for (const key of ['terraform/prod/consul', 'terraform/prod/consul.tflock', 'moult/prod/consul/lease.json'])
    expect(mayOn('s3:PutObject', object(key)), key).toBe(true);
  for (const key of ['terraform/prod/consul-2', 'moult/prod/consul-2/lease.json', 'terraform/setup'])
    expect(mayOn('s3:PutObject', object(key)), key).toBe(false);
  const secret = (path: string): string => `arn:aws:ssm:eu-central-1:123456789012:parameter/${path}`;
  expect(mayOn('ssm:GetParameters', secret('moult/prod/consul/gossip-key'))).toBe(true);
  expect(mayOn('ssm:GetParameters', secret('moult/prod/consul-2/gossip-key'))).toBe(false);
  expect(mayOn('ssm:GetParametersByPath', secret('moult/prod/consul-access'))).toBe(true);
  expect(mayOn('ssm:PutParameter', secret('moult/prod/consul-access/root-password'))).toBe(true);
  expect(mayOn('ssm:PutParameter', secret('moult/prod/consul-outputs/authority'))).toBe(true);
  expect(mayOn('ssm:PutParameter', secret('moult/prod/etcd-access/root-password'))).toBe(false);
});

test('no action is a wildcard, and the only mutating action on * has no resource-level permissions', () => {
  const actions = policy.Statement.flatMap(({ Action }) => Action);
  expect(actions.filter((action) => action.includes('*'))).toEqual([]);
  const anywhere = policy.Statement.filter(({ Resource }) => Resource.includes('*'));
  const changing = anywhere
    .flatMap(({ Action }) => Action)
    .filter((one) => !/:(Describe|Get|List)/.test(one));
  expect(changing).toEqual(['ec2:DeleteSubnetCidrReservation']);
});

test('each action has one resource limit in all lists', () => {
  const limits = new Map<string, Set<string>>();
  for (const { action, on } of [...neededActions, ...environmentActions, ...stackActions])
    limits.set(action, (limits.get(action) ?? new Set()).add(on));
  expect([...limits].filter(([, on]) => on.size > 1)).toEqual([]);
});

test('it fits into one managed policy with ordinary names', () => {
  const network = {
    vpc: `vpc-${'0'.repeat(17)}`,
    subnets: ['1', '2', '3'].map((one) => `subnet-${one.repeat(17)}`),
  };
  for (const one of [policy, operatorPolicy({ ...scope, network, hostedZone: 'Z'.repeat(21) })])
    expect(JSON.stringify(one).length).toBeLessThanOrEqual(6_144);
});

test('the policy matches its golden file', async () => {
  const text = `${JSON.stringify(policy, undefined, 2)}\n`;
  await expect(text).toMatchFileSnapshot('__golden__/operator-policy.json');
});

test.each([
  ['aws', 'ap-southeast-1'],
  ['aws-us-gov', 'us-gov-west-1'],
  ['aws-cn', 'cn-northwest-1'],
])('in %s every ARN and the EC2 principal are of that partition', (partition, region) => {
  const text = JSON.stringify(operatorPolicy({ ...scope, partition, region }));
  expect(new Set(text.match(/arn:[^:]+:/g))).toEqual(new Set([`arn:${partition}:`]));
  expect(text).toContain(`"ec2.amazonaws.com${partition === 'aws-cn' ? '.cn' : ''}"`);
});

test('alarms may be read only if checks name some', () => {
  const call = { action: 'cloudwatch:DescribeAlarms', resource: '*', context: {} };
  expect([allows(policy, call), allows(operatorPolicy({ ...scope, readsAlarms: true }), call)]).toEqual([
    false,
    true,
  ]);
});
