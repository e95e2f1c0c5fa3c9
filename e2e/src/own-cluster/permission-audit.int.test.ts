import {
  CreateTagsCommand,
  CreateVolumeCommand,
  CreateVpcCommand,
  DeleteVolumeCommand,
} from '@aws-sdk/client-ec2';
import { newClients, operatorPolicy } from '@moult/aws';
import { closeClients } from '@moult/aws/internal';
import { listDenials, PermissionAudit } from '@moult/laboratory';
import { LocalCloud } from '@moult/local-cloud';
import { type CallRecord, createMemoryHost } from '@moult/local-cloud/internal';
import { expect, onTestFinished, test, TestRunner, vi } from 'vitest';

const location = { accountId: '123456789012', region: 'us-east-1' };
const policy = operatorPolicy({
  account: location.accountId,
  region: location.region,
  environment: 'dev',
  cluster: 'kv',
  stateBucket: 'state',
  image: 'etcd',
  keyPair: 'operator',
});
const Tags = [
  { Key: 'moult:environment', Value: 'dev' },
  { Key: 'moult:cluster', Value: 'kv' },
];

test("an operator's calls are judged by the tags before each call, and the test's own are ignored", async () => {
  await using cloud = await LocalCloud.start({
    seed: 1,
    strict: true,
    host: () => Promise.resolve(createMemoryHost()),
  });
  const audit = new PermissionAudit(cloud);
  const connect = (accessKeyId = '') => {
    const { endpoint, region, credentials } = cloud;
    const clients = newClients({ endpoint, region, credentials: { ...credentials, accessKeyId } });
    onTestFinished(() => closeClients(clients));
    return clients.ec2;
  };
  const root = connect(cloud.credentials.accessKeyId);
  const operator = connect(audit.issueKey('apply', [policy])['AWS_ACCESS_KEY_ID']);
  const { VolumeId = '' } = await root.send(
    new CreateVolumeCommand({ AvailabilityZone: 'us-east-1a', Size: 1 }),
  );
  const TagSpecifications = [{ ResourceType: 'vpc' as const, Tags }];
  const { Vpc } = await operator.send(new CreateVpcCommand({ CidrBlock: '10.0.0.0/16', TagSpecifications }));
  await operator.send(new CreateTagsCommand({ Resources: [VolumeId, Vpc?.VpcId ?? ''], Tags }));
  await cloud.idle();
  await operator.send(new DeleteVolumeCommand({ VolumeId }));
  expect(audit.listDenials()).toEqual([
    `apply (command 1): ec2:CreateTags on arn:aws:ec2:us-east-1:123456789012:volume/${VolumeId}`,
  ]);
});

function record(
  principal: string,
  name: string,
  parameters: CallRecord['parameters'],
  status = 200,
): CallRecord {
  const [service = '', action = ''] = name.split(':');
  const [caller, outcome] = [{ accessKeyId: '', principal }, { kind: 'ok', status } as const];
  return {
    time: '',
    requestId: '',
    service,
    action,
    caller,
    parameters,
    handled: 'passed',
    outcome,
    durationMs: 0,
  };
}

test("a node's calls are judged by the policy that Terraform gave its role", () => {
  const Condition = { StringLike: { 's3:prefix': 'archive/*' } };
  const PolicyDocument = JSON.stringify({
    Statement: [{ Effect: 'Allow', Action: 's3:ListBucket', Resource: '*', Condition }],
  });
  const calls = [
    record('root', 'iam:PutRolePolicy', { RoleName: 'kv', PolicyName: 'kv', PolicyDocument }),
    record('role/kv/i-1', 's3:ListObjectsV2', { Bucket: 'one', Prefix: 'archive/1' }),
    record('role/kv/i-1', 's3:ListObjectsV2', { Bucket: 'two', Prefix: 'terraform/' }),
    record('role/kv/i-2', 'ssm:GetParameters', { Names: '["/a"]' }),
  ];
  expect(listDenials(calls, location, () => undefined)).toEqual([
    'role/kv: s3:ListBucket on arn:aws:s3:::two',
    'role/kv: ssm:GetParameters on arn:aws:ssm:us-east-1:123456789012:parameter/a',
  ]);
});

test("a node's calls are judged by a further policy of its role until that is deleted", () => {
  const putPolicy = (PolicyName: string, ...Statement: object[]) =>
    record('root', 'iam:PutRolePolicy', {
      RoleName: 'kv',
      PolicyName,
      PolicyDocument: JSON.stringify({ Statement }),
    });
  const calls = [
    putPolicy('kv'),
    putPolicy('grant', { Effect: 'Allow', Action: 's3:ListBucket', Resource: '*' }),
    record('role/kv/i-1', 's3:ListObjectsV2', { Bucket: 'during' }),
    record('root', 'iam:DeleteRolePolicy', { RoleName: 'kv', PolicyName: 'grant' }),
    record('role/kv/i-1', 's3:ListObjectsV2', { Bucket: 'after' }),
  ];
  expect(listDenials(calls, location, () => undefined)).toEqual([
    'role/kv: s3:ListBucket on arn:aws:s3:::after',
  ]);
});

test("the nodes' calls are judged although no operator's key was issued", () => {
  const PolicyDocument = JSON.stringify({ Statement: [] });
  const calls = [
    record('root', 'iam:PutRolePolicy', { RoleName: 'kv', PolicyName: 'kv', PolicyDocument }),
    record('role/kv/i-1', 's3:ListObjectsV2', { Bucket: 'one' }),
  ];
  const cloud = { ...location, endpoint: 'unused', calls: () => calls };
  // Outside a test, the audit throws instead of marking the test as failed.
  const current = vi.spyOn(TestRunner, 'getCurrentTest').mockReturnValue(undefined);
  onTestFinished(() => current.mockRestore());
  const audit = new PermissionAudit(cloud as unknown as LocalCloud);
  expect(() => audit[Symbol.dispose]()).toThrow('calls that the generated IAM policies deny');
});

test('deleting a missing instance profile is denied, because its ARN has no path', () => {
  const profile = { InstanceProfileName: 'dev-kv' };
  const calls = [
    record('destroy', 'iam:CreateInstanceProfile', { ...profile, Path: '/moult/dev/kv/' }),
    record('destroy', 'iam:DeleteInstanceProfile', profile),
    record('destroy', 'iam:GetInstanceProfile', profile, 404),
    record('destroy', 'iam:DeleteInstanceProfile', profile, 404),
  ];
  expect(listDenials(calls, location, () => [policy])).toEqual([
    'destroy: iam:DeleteInstanceProfile on arn:aws:iam::123456789012:instance-profile/dev-kv',
  ]);
});
