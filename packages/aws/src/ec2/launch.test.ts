import { describe, expect, test } from 'vitest';
import { instanceAnswer, noInstance, testSite, volumeAnswer } from '../testing/answers.js';
import { scriptedParts, testCall } from '../testing/parts.js';
import { Ec2Machines } from './machines.js';

const effect = {
  kind: 'launch',
  node: 'consul-1',
  zone: 'us-east-1a',
  image: 'ami-1',
  template: 'lt-1',
  templateVersion: 7,
} as const;
/** The parameters of the last call of an action. */
function sentTo(calls: readonly URLSearchParams[], action: string): Readonly<Record<string, string>> {
  return Object.fromEntries(calls.findLast((call) => call.get('Action') === action) ?? []);
}

/** The tags in the nth TagSpecification of a RunInstances request. */
function tagsIn(sent: Readonly<Record<string, string>>, nth: number): Readonly<Record<string, string>> {
  const keys = Object.entries(sent).filter(([name]) =>
    new RegExp(`^TagSpecification\\.${String(nth)}\\.Tag\\.\\d+\\.Key$`).test(name),
  );
  return Object.fromEntries(keys.map(([name, key]) => [key, sent[name.replace(/Key$/, 'Value')] ?? '']));
}

const launched = '<instancesSet><item><instanceId>i-1</instanceId></item></instancesSet>';

test('it launches from the pinned version into the zone’s subnet, with its token and tags', async () => {
  const { parts, calls } = scriptedParts({ DescribeInstances: [noInstance], RunInstances: [launched] });
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toEqual({
    kind: 'done',
    result: { instance: 'i-1' },
  });
  const sent = sentTo(calls, 'RunInstances');
  expect(sent).toMatchObject({
    Action: 'RunInstances',
    ClientToken: 'token-1',
    ImageId: 'ami-1',
    'LaunchTemplate.LaunchTemplateId': 'lt-1',
    'LaunchTemplate.Version': '7',
    MaxCount: '1',
    SubnetId: 'subnet-1',
  });
  const tags = Object.entries(sent)
    .filter(([name]) => /^TagSpecification\.1\.Tag\.\d+\.Key$/.test(name))
    .map(([name, key]) => `${key}=${String(sent[name.replace('.Key', '.Value')])}`);
  expect(tags.sort()).toEqual([
    'Name=consul-1',
    'moult:cluster=consul',
    'moult:environment=test',
    'moult:node=consul-1',
    'moult:peers=10.0.0.16',
    'moult:servers=1',
    'moult:service-address=10.0.0.16',
    'moult:template-version=7',
    'moult:token=token-1',
    'moult:volume=vol-1',
  ]);
});

describe('in an existing VPC', () => {
  const network = { publicAddresses: 'no', holders: { 'us-east-1a': 'eni-holder' } } as const;
  const site = { ...testSite, securityGroupId: 'sg-own', network };

  // Safety rule: a public subnet would otherwise give every instance an unrequested public address.
  test('the network interface is described in full, without parameters that conflict with it', async () => {
    const { parts, calls } = scriptedParts({ DescribeInstances: [noInstance], RunInstances: [launched] });
    await new Ec2Machines({ ...parts, site }).launch(effect, testCall);
    const sent = sentTo(calls, 'RunInstances');
    expect(sent).toMatchObject({
      'NetworkInterface.1.DeviceIndex': '0',
      'NetworkInterface.1.SubnetId': 'subnet-1',
      'NetworkInterface.1.SecurityGroupId.1': 'sg-own',
      'NetworkInterface.1.AssociatePublicIpAddress': 'false',
    });
    expect(Object.keys(sent).filter((name) => /^(SubnetId|SecurityGroup)/.test(name))).toEqual([]);
  });

  test('a manually added security group stays on the interface', async () => {
    const { parts, calls } = scriptedParts(changedByHand());
    await new Ec2Machines({ ...parts, site }).launch(effect, testCall);
    expect(sentTo(calls, 'RunInstances')).toMatchObject({
      'NetworkInterface.1.SecurityGroupId.1': 'sg-own',
      'NetworkInterface.1.SecurityGroupId.2': 'sg-theirs',
    });
  });
});

test('the root volume is not tagged with the node, so that it is never taken for its data volume', async () => {
  const { parts, calls } = scriptedParts({ DescribeInstances: [noInstance], RunInstances: [launched] });
  await new Ec2Machines(parts).launch(effect, testCall);
  const keys = Object.entries(sentTo(calls, 'RunInstances')).filter(([name]) =>
    /^TagSpecification\.2\.Tag\.\d+\.Key$/.test(name),
  );
  expect(keys.map(([, key]) => key).sort()).toEqual(['moult:cluster', 'moult:environment', 'moult:token']);
});

// Safety rule: without these tags, IAM could not restrict address moves to this cluster's instances.
test('the network interface bears the tags of the cluster', async () => {
  const { parts, calls } = scriptedParts({ DescribeInstances: [noInstance], RunInstances: [launched] });
  await new Ec2Machines(parts).launch(effect, testCall);
  expect(sentTo(calls, 'RunInstances')).toMatchObject({
    'TagSpecification.3.ResourceType': 'network-interface',
    'TagSpecification.3.Tag.1.Key': 'moult:environment',
    'TagSpecification.3.Tag.1.Value': 'test',
    'TagSpecification.3.Tag.2.Key': 'moult:cluster',
    'TagSpecification.3.Tag.2.Value': 'consul',
  });
});

test.each(['running', 'terminated'])(
  'an instance that this token launched before is found, even %s',
  async (state) => {
    const { parts, calls, changes } = scriptedParts({ DescribeInstances: [instanceAnswer({ state })] });
    expect(await new Ec2Machines(parts).launch(effect, testCall)).toEqual({
      kind: 'done',
      result: { instance: 'i-1' },
    });
    expect(changes()).toEqual([]);
    expect([...(calls[0]?.values() ?? [])]).toEqual(expect.arrayContaining(['tag:moult:token', 'token-1']));
  },
);

test('no capacity is "again", another launch under the same token is refused', async () => {
  const launchWith = (code: string) =>
    new Ec2Machines(
      scriptedParts({ DescribeInstances: [noInstance], RunInstances: [{ code }] }).parts,
    ).launch(effect, testCall);
  expect(await launchWith('InsufficientInstanceCapacity')).toMatchObject({ kind: 'again' });
  expect(await launchWith('IdempotentParameterMismatch')).toMatchObject({ kind: 'refused' });
});

test('a node is launched in its own zone or not at all', async () => {
  const { parts, calls } = scriptedParts({});
  expect(await new Ec2Machines(parts).launch({ ...effect, zone: 'us-east-1b' }, testCall)).toEqual({
    kind: 'refused',
    because: 'consul-1 is to be launched in us-east-1b; the cluster has it in us-east-1a.',
  });
  expect(await new Ec2Machines(parts).launch({ ...effect, node: 'consul-9' }, testCall)).toMatchObject({
    because: 'consul-9 is to be launched in us-east-1a; the cluster has no such node.',
  });
  expect(calls).toHaveLength(0);
});

test('a response without an instance leaves the outcome unknown', async () => {
  const { parts } = scriptedParts({ DescribeInstances: [noInstance], RunInstances: ['<instancesSet/>'] });
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toMatchObject({ kind: 'unknown' });
});

const before = {
  'moult:environment': 'test',
  'moult:cluster': 'consul',
  'moult:node': 'consul-1',
  'moult:token': 'token-0',
  'moult:template-version': '6',
  'aws:autoscaling:groupName': 'x',
  Backup: 'daily',
};
const template = (version: number, type: string): string =>
  `<item><versionNumber>${String(version)}</versionNumber><launchTemplateData><instanceType>${type}</instanceType>
  <securityGroupIdSet><item>sg-own</item></securityGroupIdSet></launchTemplateData></item>`;

/** A node whose instance was changed manually: its type, tags, security groups and source/destination check. */
function changedByHand(next = 't3.small') {
  const described = instanceAnswer({ tags: before }).replace(
    '<instanceId>i-1</instanceId>',
    `<instanceId>i-0</instanceId><instanceType>t3.medium</instanceType><sourceDestCheck>false</sourceDestCheck>
    <monitoring><state>enabled</state></monitoring>
    <groupSet><item><groupId>sg-own</groupId></item><item><groupId>sg-theirs</groupId></item></groupSet>`,
  );
  return {
    DescribeInstances: [noInstance, described],
    DescribeLaunchTemplateVersions: [
      `<launchTemplateVersionSet>${template(6, 't3.small')}${template(7, next)}</launchTemplateVersionSet>`,
    ],
    DescribeImages: ['<imagesSet/>'],
    DescribeVolumes: [volumeAnswer({ tags: { Snapshot: 'daily' } }).replaceAll('vol-1', 'vol-root')],
    DescribeNetworkInterfaces: ['<networkInterfaceSet/>'],
    DescribeInstanceCreditSpecifications: [{ code: 'UnauthorizedOperation', status: 403 }],
    DescribeInstanceAttribute: [
      '<instanceInitiatedShutdownBehavior><value>terminate</value></instanceInitiatedShutdownBehavior>',
    ],
    DescribeInstanceTypes: [{ code: 'UnauthorizedOperation', status: 403 }],
    RunInstances: [launched],
    ModifyInstanceAttribute: ['<return>true</return>'],
  };
}

test('manual changes to a node’s instance are carried over to its replacement', async () => {
  const { parts, calls, changes } = scriptedParts(changedByHand());
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toMatchObject({ kind: 'done' });
  const sent = sentTo(calls, 'RunInstances');
  expect(sent).toMatchObject({
    InstanceType: 't3.medium',
    'Monitoring.Enabled': 'true',
    InstanceInitiatedShutdownBehavior: 'terminate',
    'SecurityGroupId.1': 'sg-own',
    'SecurityGroupId.2': 'sg-theirs',
  });
  expect(tagsIn(sent, 1)).toMatchObject({ Backup: 'daily', 'moult:token': 'token-1' });
  expect(tagsIn(sent, 1)).not.toHaveProperty('aws:autoscaling:groupName');
  expect(tagsIn(sent, 2)).toMatchObject({ Snapshot: 'daily', 'moult:token': 'token-1' });
  expect(changes()).toEqual(['RunInstances', 'ModifyInstanceAttribute']);
  expect(sentTo(calls, 'ModifyInstanceAttribute')).toMatchObject({
    InstanceId: 'i-1',
    'SourceDestCheck.Value': 'false',
  });
});

test('a newly requested type overrides a manual change', async () => {
  const { parts, calls } = scriptedParts(changedByHand('t3.large'));
  await new Ec2Machines(parts).launch(effect, testCall);
  expect(sentTo(calls, 'RunInstances')).not.toHaveProperty('InstanceType');
});

// Safety rule: with the strategy `replace` the node is already down at launch. It must come back even if the operator lacks permission for
// a resource that the old instance used.
test('a security group that the operator may not use is omitted, and the rest is kept', async () => {
  const denied = { code: 'UnauthorizedOperation', status: 403 };
  const { parts, calls } = scriptedParts({ ...changedByHand(), RunInstances: [denied, launched] });
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toMatchObject({ kind: 'done' });
  const sent = sentTo(calls, 'RunInstances');
  expect(sent).not.toHaveProperty('SecurityGroupId.1');
  expect(sent).toMatchObject({ InstanceType: 't3.medium', ClientToken: 'token-1' });
});

test('a failure to read the settings is retried before anything is launched', async () => {
  const busy = { code: 'RequestLimitExceeded', status: 503 };
  const { parts, changes } = scriptedParts({ ...changedByHand(), DescribeVolumes: [busy] });
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toMatchObject({ kind: 'again' });
  expect(changes()).toEqual([]);
});

test('an instance that changed between two tries of a launch gets only one replacement', async () => {
  const other = { code: 'IdempotentParameterMismatch' };
  const { parts, changes } = scriptedParts({ ...changedByHand(), RunInstances: [other] });
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toEqual({
    kind: 'again',
    because: 'The machine that was launched for consul-1 is not visible yet.',
  });
  expect(changes()).toEqual(['RunInstances']);
});

// Safety rule: an older IAM policy may deny reading the old instance's settings. That must not keep a node down.
test('the launch proceeds if all these reads are denied', async () => {
  const denied = [{ code: 'UnauthorizedOperation', status: 403 }];
  const { parts, calls } = scriptedParts({
    ...changedByHand(),
    DescribeLaunchTemplateVersions: denied,
    DescribeVolumes: denied,
    DescribeNetworkInterfaces: denied,
    DescribeInstanceAttribute: denied,
  });
  expect(await new Ec2Machines(parts).launch(effect, testCall)).toMatchObject({ kind: 'done' });
  expect(tagsIn(sentTo(calls, 'RunInstances'), 1)).toMatchObject({ Backup: 'daily' });
});

// Safety rule: settings are carried over only from an instance of the same launch template. Otherwise a re-created cluster would inherit
// those of the destroyed one.
test.each([
  ['lt-1', 'daily'],
  ['lt-0', undefined],
])(
  'a terminated instance’s settings count only if it came from the same template: %s',
  async (id, backup) => {
    const { DescribeInstances, ...rest } = changedByHand();
    const ended = DescribeInstances.map((answer) =>
      answer
        .replace('<name>running</name>', '<name>terminated</name>')
        .replace('<tagSet>', `<tagSet><item><key>aws:ec2launchtemplate:id</key><value>${id}</value></item>`),
    );
    const { parts, calls } = scriptedParts({ ...rest, DescribeInstances: ended });
    await new Ec2Machines(parts).launch(effect, testCall);
    expect(tagsIn(sentTo(calls, 'RunInstances'), 1)['Backup']).toBe(backup);
  },
);
