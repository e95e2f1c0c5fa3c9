import { expect, test } from 'vitest';
import { allows } from '../permissions/allows.js';
import { adoptedPolicy } from './adopted-policy.js';

const scope = {
  partition: 'aws',
  account: '123456789012',
  region: 'eu-central-1',
  stateBucket: 'moult-state',
  site: { name: 'kv', unit: 'etcd', nodes: [] },
};

const may = (
  action: string,
  resource: string,
  { key, of = '_adopted-check-kv' }: { readonly key?: 'Request' | 'Resource'; readonly of?: string } = {},
  checksImages = true,
): boolean =>
  allows(adoptedPolicy({ ...scope, ...(checksImages ? { checksImages } : {}) }), {
    action: `ec2:${action}`,
    resource: `arn:aws:ec2:eu-central-1:${/^(image|snapshot)/.test(resource) ? '' : '123456789012'}:${resource}`,
    context: key === undefined ? {} : { [`aws:${key}Tag/moult:environment`]: of },
  });

test.each([
  ['RunInstances', 'instance/i-1', 'Request'],
  ['RunInstances', 'volume/vol-1', 'Request'],
  ['RunInstances', 'snapshot/snap-1', 'Resource'],
  ['RunInstances', 'security-group/sg-1', 'Resource'],
  ['CreateSnapshot', 'snapshot/snap-1', 'Request'],
  ['CreateSecurityGroup', 'security-group/sg-1', 'Request'],
  ['AuthorizeSecurityGroupIngress', 'security-group/sg-1', 'Resource'],
  ['RevokeSecurityGroupEgress', 'security-group/sg-1', 'Resource'],
  // Safety rule: only resources created for the trial may be terminated or deleted.
  ['TerminateInstances', 'instance/i-1', 'Resource'],
  ['DeleteSecurityGroup', 'security-group/sg-1', 'Resource'],
  ['DeleteSnapshot', 'snapshot/snap-1', 'Resource'],
  ['DeleteVolume', 'volume/vol-1', 'Resource'],
] as const)(
  '%s on %s: only with the trial’s tag, and a copy of the data only for check-image',
  (action, resource, key) => {
    expect(may(action, resource, { key })).toBe(true);
    expect(may(action, resource, { key, of: '_adopted-check-other' })).toBe(false);
    expect(may(action, resource)).toBe(false);
    const copiesData = resource.startsWith('snapshot') && action !== 'DeleteSnapshot';
    expect(may(action, resource, { key }, false)).toBe(!copiesData);
  },
);

// Safety rule: otherwise the operator could read other people's snapshots by launching an instance from them.
test.each(['security-group/sg-1', 'snapshot/snap-1'])(
  'tagging the new instance does not allow it to use another %s',
  (resource) => expect(may('RunInstances', resource, { key: 'Request' })).toBe(false),
);

test.each(['image/ami-1', 'key-pair/ops', 'subnet/subnet-1', 'network-interface/eni-1'])(
  'a trial machine may have %s',
  (resource) => expect(may('RunInstances', resource)).toBe(true),
);

test('alarms may be read only if checks name some', () => {
  const call = { action: 'cloudwatch:DescribeAlarms', resource: '*', context: {} };
  expect(allows(adoptedPolicy(scope), call)).toBe(false);
  expect(allows(adoptedPolicy({ ...scope, readsAlarms: true }), call)).toBe(true);
});

test.each([
  ['ec2:RunInstances', 'subnet/subnet-1'],
  ['ec2:CreateSecurityGroup', 'vpc/vpc-1'],
])('%s may use %s of another account', (action, item) => {
  const resource = `arn:aws:ec2:eu-central-1:999999999999:${item}`;
  expect(allows(adoptedPolicy({ ...scope, checksImages: true }), { action, resource })).toBe(true);
});
