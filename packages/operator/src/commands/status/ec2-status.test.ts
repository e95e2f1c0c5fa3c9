import { expect, test } from 'vitest';
import { commandHints } from '../../messages/command-hints.js';
import { awsClients, type AwsAnswers } from '../../testing/aws-clients.js';
import { SimulatedOperator } from '../../testing/simulated-operator.js';
import { readEc2Status } from './ec2-status.js';

const nodes = [1, 2].map((number) => ({
  node: `kv-${String(number)}`,
  instance: `i-${String(number)}`,
  volume: `vol-${String(number)}`,
}));

function read(answers: AwsAnswers, given = nodes): Promise<readonly string[]> {
  const { ec2 } = awsClients({
    DescribeInstanceStatusCommand: {},
    DescribeVolumeStatusCommand: {},
    ...answers,
  });
  return readEc2Status(ec2, given, commandHints('infra-v2', 'status', 'bin')).then(
    ({ warnings }) => warnings,
  );
}

test('failed checks and scheduled events name their node, and a bad host its remedy', async () => {
  const NotBefore = new Date('2030-01-31T14:00:00Z');
  const InstanceStatuses = [
    {
      InstanceId: 'i-2',
      Events: [{ Code: 'instance-retirement', Description: 'degraded hardware', NotBefore }],
    },
    { InstanceId: 'i-1', SystemStatus: { Status: 'ok' }, AttachedEbsStatus: { Status: 'impaired' } },
  ];
  const VolumeStatuses = [
    {
      VolumeId: 'vol-1',
      VolumeStatus: { Status: 'impaired', Details: [{ Name: 'io-enabled', Status: 'failed' }] },
      Events: [{ EventType: 'potential-data-inconsistency' }],
    },
    {
      VolumeId: 'vol-2',
      Events: [{ EventType: 'io-performance:degraded', NotAfter: new Date('2100-01-01') }],
    },
  ];
  expect(
    await read({
      DescribeInstanceStatusCommand: { InstanceStatuses },
      DescribeVolumeStatusCommand: { VolumeStatuses },
    }),
  ).toEqual([
    'kv-1: EC2 reports that i-1 fails the attached EBS status check.',
    'kv-2: EC2 reports that i-2 is scheduled for instance-retirement from 2030-01-31T14:00:00.000Z. To move the node to a new instance: npx infra-v2 replace kv-2',
    'kv-1: EC2 reports that vol-1 has the status impaired (io-enabled: failed).',
    'kv-1: EC2 reports that vol-1 has the event potential-data-inconsistency.',
    'kv-2: EC2 reports that vol-2 has the event io-performance:degraded.',
  ]);
});

test('ended events and checks without a result are no finding', async () => {
  const Events = ['[Completed] reboot', '[Canceled] reboot'].map((Description) => ({
    Code: 'system-reboot',
    Description,
  }));
  const InstanceStatuses = [{ InstanceId: 'i-1', InstanceStatus: { Status: 'initializing' }, Events }];
  const VolumeStatuses = [
    {
      VolumeId: 'vol-1',
      VolumeStatus: { Status: 'insufficient-data' },
      Events: [{ EventType: 'io-performance:stalled', NotAfter: new Date(0) }],
    },
  ];
  expect(
    await read({
      DescribeInstanceStatusCommand: { InstanceStatuses },
      DescribeVolumeStatusCommand: { VolumeStatuses },
    }),
  ).toEqual([]);
});

test('a denied call is a warning, and a cluster without instances needs no call', async () => {
  const denied = { DescribeInstanceStatusCommand: new Error('denied') };
  expect(await read(denied)).toEqual(["cannot read EC2's status of the instances: denied"]);
  expect(await read(denied, [])).toEqual([]);
});

test.each([
  ['UnauthorizedOperation', []],
  ['InternalError', [{ kind: 'ec2-status-unreadable', severity: 'unknown' }]],
])('after the error %s, the findings are %j', async (name, findings) => {
  const DescribeInstanceStatusCommand = Object.assign(new Error('failed'), { name });
  const { ec2 } = awsClients({ DescribeInstanceStatusCommand, DescribeVolumeStatusCommand: {} });
  expect(await readEc2Status(ec2, nodes)).toMatchObject({ findings });
});

test('status reports a failed check of an instance', async () => {
  const operator = new SimulatedOperator();
  operator.account.impairedInstances.push('i-002');
  expect((await operator.run('status')).said).toMatch(
    /warning: kv-2: EC2 reports that i-002 fails the system status check/,
  );
});
