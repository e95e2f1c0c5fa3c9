import { expect, test } from 'vitest';
import { instanceAnswer, testSite, volumeAnswer } from '../testing/answers.js';
import { scriptedParts, testCall } from '../testing/parts.js';
import { Ec2Machines } from './machines.js';

const effect = { kind: 'terminate', instance: 'i-1' } as const;
const changed = '<return>true</return>';

// Safety rule: terminating an instance must never delete a data volume. This test and the next two cover it.
test('an instance that would delete a data volume is not terminated', async () => {
  const { parts, changes } = scriptedParts({
    DescribeInstances: [instanceAnswer({ data: 'true' })],
    ModifyInstanceAttribute: [changed],
    TerminateInstances: [''],
  });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toEqual({
    kind: 'again',
    because: 'vol-1 would still be deleted with i-1.',
  });
  expect(changes()).toEqual(['ModifyInstanceAttribute']);
});

test('if DeleteOnTermination cannot be cleared, the instance is not terminated', async () => {
  const { parts, changes } = scriptedParts({
    DescribeInstances: [instanceAnswer({ data: 'true' })],
    ModifyInstanceAttribute: [{ code: 'UnauthorizedOperation', status: 403 }],
    TerminateInstances: [''],
  });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toMatchObject({ kind: 'refused' });
  expect(changes()).toEqual(['ModifyInstanceAttribute']);
});

test('it is terminated once a second description shows that the volume is kept', async () => {
  const { parts, calls, changes } = scriptedParts({
    DescribeInstances: [instanceAnswer({ data: 'true' }), instanceAnswer({ data: 'false' })],
    ModifyInstanceAttribute: [changed],
    TerminateInstances: [''],
  });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toMatchObject({ kind: 'done' });
  expect(changes()).toEqual(['ModifyInstanceAttribute', 'TerminateInstances']);
  expect(Object.fromEntries(calls[1] ?? [])).toMatchObject({
    'BlockDeviceMapping.1.DeviceName': '/dev/sdf',
    'BlockDeviceMapping.1.Ebs.DeleteOnTermination': 'false',
  });
});

test('the root volume may be deleted with its instance', async () => {
  const { parts, changes } = scriptedParts({
    DescribeInstances: [instanceAnswer()],
    TerminateInstances: [''],
  });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toMatchObject({ kind: 'done' });
  expect(changes()).toEqual(['TerminateInstances']);
});

const launched = { 'moult:environment': 'test', 'moult:cluster': 'consul', 'moult:token': 'launch-1' };
const second = (tags: Readonly<Record<string, string>>) => ({
  DescribeInstances: [instanceAnswer({ data: 'true', tags: launched }), instanceAnswer({ data: 'false' })],
  DescribeVolumes: [volumeAnswer({ state: 'attached', tags })],
  ModifyInstanceAttribute: [changed],
  TerminateInstances: [''],
});
/** A cluster in which the instance's second volume is not the node's data volume. */
const elsewhere = {
  ...testSite,
  nodes: testSite.nodes.map((node) => ({ ...node, volumeId: 'vol-9' })),
};

test('a second volume that came from the image is deleted with its instance', async () => {
  const { parts, changes } = scriptedParts(second(launched));
  const machines = new Ec2Machines({ ...parts, site: elsewhere });
  expect(await machines.terminate(effect, testCall)).toMatchObject({ kind: 'done' });
  expect(changes()).toEqual(['TerminateInstances']);
});

// Safety rule: only volumes tagged with the instance's launch token came from its image. Without that check, a volume that the user
// attached would be deleted.
test.each([
  ['was attached by hand', {}],
  ['another launch created', { ...launched, 'moult:token': 'launch-0' }],
  ['holds the data of a node', { ...launched, 'moult:node': 'consul-2' }],
])('a second volume that %s is kept', async (_whose, tags) => {
  const { parts, changes } = scriptedParts(second(tags));
  const machines = new Ec2Machines({ ...parts, site: elsewhere });
  expect(await machines.terminate(effect, testCall)).toMatchObject({ kind: 'done' });
  expect(changes()).toEqual(['ModifyInstanceAttribute', 'TerminateInstances']);
});

// Safety rule: only the cluster's own instances are terminated.
test('an instance of another cluster is not terminated', async () => {
  const tags = { 'moult:environment': 'prod', 'moult:cluster': 'consul' };
  const { parts, changes } = scriptedParts({ DescribeInstances: [instanceAnswer({ tags })] });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toEqual({
    kind: 'refused',
    because: 'i-1 belongs to prod/consul, not to test/consul.',
  });
  expect(changes()).toEqual([]);
});

test('an instance whose tags are not visible yet is not terminated yet', async () => {
  const { parts, changes } = scriptedParts({ DescribeInstances: [instanceAnswer({ tags: {} })] });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toMatchObject({ kind: 'again' });
  expect(changes()).toEqual([]);
});

test.each(['terminated', 'shutting-down'])('an instance that is %s needs no call', async (state) => {
  const { parts, changes } = scriptedParts({ DescribeInstances: [instanceAnswer({ state })] });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toMatchObject({ kind: 'done' });
  expect(changes()).toEqual([]);
});

test('an instance that EC2 does not show yet is looked for again', async () => {
  const { parts } = scriptedParts({ DescribeInstances: [{ code: 'InvalidInstanceID.NotFound' }] });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toMatchObject({ kind: 'again' });
});

// Safety rule: a service address must be moved off an instance before it is terminated, or any resource in the VPC could take the address.
test('in an existing VPC, a node’s address is parked before its instance is terminated', async () => {
  const network = { publicAddresses: 'no', holders: { 'us-east-1a': 'eni-holder' } } as const;
  const { parts, calls, changes } = scriptedParts({
    DescribeInstances: [instanceAnswer({ addresses: ['10.0.0.40', '10.0.0.16'] })],
    AssignPrivateIpAddresses: [''],
    TerminateInstances: [''],
  });
  const machines = new Ec2Machines({ ...parts, site: { ...testSite, network } });
  expect(await machines.terminate(effect, testCall)).toMatchObject({ kind: 'done' });
  expect(changes()).toEqual(['AssignPrivateIpAddresses', 'TerminateInstances']);
  const sent = calls.find((call) => call.get('Action') === 'AssignPrivateIpAddresses');
  expect(Object.fromEntries(sent ?? [])).toMatchObject({
    NetworkInterfaceId: 'eni-holder',
    'PrivateIpAddress.1': '10.0.0.16',
    AllowReassignment: 'true',
  });
});

const attribute = (name: string, value: string): string => `<${name}><value>${value}</value></${name}>`;
const isProtected = (stop: string) => ({
  DescribeInstances: [instanceAnswer()],
  DescribeInstanceAttribute: [attribute('disableApiTermination', 'true'), attribute('disableApiStop', stop)],
  ModifyInstanceAttribute: [changed],
  TerminateInstances: [{ code: 'OperationNotPermitted' }],
});

test('a protected instance is not terminated, and its replacement gets the same protection', async () => {
  const DescribeVolumes = [volumeAnswer({ state: 'attached', instance: 'i-2' })];
  const { parts, calls, changes } = scriptedParts({ ...isProtected('true'), DescribeVolumes });
  expect(await new Ec2Machines(parts).terminate(effect, testCall)).toMatchObject({ kind: 'refused' });
  expect(changes()).toEqual(['ModifyInstanceAttribute', 'ModifyInstanceAttribute', 'TerminateInstances']);
  const [ending, stopping] = calls.filter((call) => call.get('Action') === 'ModifyInstanceAttribute');
  expect(Object.fromEntries(ending ?? [])).toMatchObject({
    InstanceId: 'i-2',
    'DisableApiTermination.Value': 'true',
  });
  expect(Object.fromEntries(stopping ?? [])).toMatchObject({
    InstanceId: 'i-2',
    'DisableApiStop.Value': 'true',
  });
});

test('protection is not copied while the instance still has its node’s data', async () => {
  const DescribeVolumes = [volumeAnswer({ state: 'attached' })];
  const { parts, changes } = scriptedParts({ ...isProtected('false'), DescribeVolumes });
  await new Ec2Machines(parts).terminate(effect, testCall);
  expect(changes()).toEqual(['TerminateInstances']);
});
