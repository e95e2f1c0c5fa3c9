import {
  CreateVolumeCommand,
  type CreateVolumeCommandInput,
  DescribeInstancesCommand,
  DescribeSubnetsCommand,
  EC2Client,
  ModifyVolumeCommand,
} from '@aws-sdk/client-ec2';
import {
  AddRoleToInstanceProfileCommand,
  CreateInstanceProfileCommand,
  CreateRoleCommand,
  IAMClient,
} from '@aws-sdk/client-iam';
import {
  DeleteParameterCommand,
  GetParameterCommand,
  GetParametersByPathCommand,
  GetParametersCommand,
  paginateGetParametersByPath,
  PutParameterCommand,
  SSMClient,
} from '@aws-sdk/client-ssm';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { codeOf, startFaultyCloud, type FaultyCloud } from '../faults/testing/faulty-cloud.js';

let fixture: FaultyCloud;
let ssm: SSMClient;
beforeAll(async () => {
  fixture = await startFaultyCloud({ strict: true, staleReads: { maxMs: 3000 } });
  ssm = new SSMClient(fixture.client());
});
afterAll(() => fixture[Symbol.asyncDispose]());

const eventually = { timeout: 15_000, interval: 250 };
const put = (Name: string, Value: string, Overwrite = false) =>
  ssm.send(new PutParameterCommand({ Name, Value, Overwrite, Type: 'SecureString' }));

/** The value of the only parameter below a path, as each of the three reads returns it. */
async function valuesOf(Path: string): Promise<readonly string[]> {
  const [Name, WithDecryption] = [`${Path}/key`, true];
  const listed = async () => {
    const values = [];
    for await (const { Parameters = [] } of paginateGetParametersByPath(
      { client: ssm },
      { Path, WithDecryption },
    ))
      values.push(...Parameters);
    return values[0];
  };
  const found = await Promise.all([
    ssm.send(new GetParameterCommand({ Name, WithDecryption })).then(
      ({ Parameter }) => Parameter,
      (error: unknown) => {
        expect(error).toMatchObject({ name: 'ParameterNotFound' });
        return undefined;
      },
    ),
    ssm
      .send(new GetParametersCommand({ Names: [Name], WithDecryption }))
      .then(({ Parameters }) => Parameters?.[0]),
    listed(),
  ]);
  return found.map((parameter) => parameter?.Value ?? 'absent');
}

test('reads of a parameter lag behind its creation, overwriting and deletion, but writes do not', async () => {
  const lagsFrom = async (before: string, after: string) => {
    expect(await valuesOf('/lag')).toEqual([before, before, before]);
    await expect.poll(() => valuesOf('/lag'), eventually).toEqual([after, after, after]);
  };
  await put('/lag/key', 'one');
  expect(await codeOf(put('/lag/key', 'again'))).toBe('ParameterAlreadyExists');
  await lagsFrom('absent', 'one');
  await put('/lag/key', 'two', true);
  await lagsFrom('one', 'two');
  await ssm.send(new DeleteParameterCommand({ Name: '/lag/key' }));
  await lagsFrom('two', 'absent');
});

test('filtered listings begin with an empty page', async () => {
  const { ec2 } = fixture;
  const id = await fixture.launch();
  await expect
    .poll(() => codeOf(ec2.send(new DescribeInstancesCommand({ InstanceIds: [id] }))), eventually)
    .toBe('done');
  const Filters = [{ Name: 'instance-id', Values: [id] }];
  const { Reservations, NextToken } = await ec2.send(new DescribeInstancesCommand({ Filters }));
  expect(Reservations).toEqual([]);
  expect((await ec2.send(new DescribeInstancesCommand({ Filters, NextToken }))).Reservations).toHaveLength(1);

  const block = { Filters: [{ Name: 'cidr-block', Values: ['10.0.0.0/24'] }] };
  const first = await ec2.send(new DescribeSubnetsCommand(block));
  expect(first.Subnets).toEqual([]);
  expect(
    (await ec2.send(new DescribeSubnetsCommand({ ...block, NextToken: first.NextToken }))).Subnets,
  ).toHaveLength(1);
  expect((await ssm.send(new GetParametersByPathCommand({ Path: '/' }))).NextToken).toBeDefined();
});

test("an instance's own listing has no empty page", async () => {
  const iam = new IAMClient(fixture.client());
  const [RoleName, InstanceProfileName] = ['node', 'node'];
  await iam.send(new CreateRoleCommand({ RoleName, AssumeRolePolicyDocument: '{}' }));
  await iam.send(new CreateInstanceProfileCommand({ InstanceProfileName }));
  await iam.send(new AddRoleToInstanceProfileCommand({ RoleName, InstanceProfileName }));
  const id = await fixture.launch({ IamInstanceProfile: { Name: InstanceProfileName } });
  const { accessKeyId, secretAccessKey } = fixture.wiring.credentials(RoleName, id);
  const ec2 = new EC2Client(fixture.client({ accessKeyId, secretAccessKey }));
  const Filters = [{ Name: 'instance-id', Values: [id] }];
  expect((await ec2.send(new DescribeInstancesCommand({ Filters }))).NextToken).toBeUndefined();
});

const volume = (settings: Partial<CreateVolumeCommandInput>) =>
  fixture.ec2.send(
    new CreateVolumeCommand({ AvailabilityZone: 'us-east-1a', VolumeType: 'gp3', ...settings }),
  );

test.each<[Partial<CreateVolumeCommandInput>, Partial<CreateVolumeCommandInput>]>([
  [{ Size: 1, Iops: 3000 }, { Iops: 3001 }],
  [{ Size: 10, Iops: 5000 }, { Iops: 5001 }],
  [{ Size: 10, Throughput: 750 }, { Throughput: 751 }],
  [{ VolumeType: 'io1', Size: 4, Iops: 200 }, { Iops: 201 }],
  [{ VolumeType: 'io2', Size: 4, Iops: 4000 }, { Iops: 4001 }],
])('a volume may have %j, but not %j', async (most, more) => {
  const { VolumeId } = await volume(most);
  await fixture.cloud.idle();
  const tooHigh = /ratio of [\d.]+ is too high/;
  await expect(volume({ ...most, ...more })).rejects.toThrow(tooHigh);
  await expect(fixture.ec2.send(new ModifyVolumeCommand({ VolumeId, ...more }))).rejects.toThrow(tooHigh);
  const { Size: VolumeSize, ...rest } = { VolumeType: 'gp3' as const, ...most, ...more };
  await expect(
    fixture.launch({ BlockDeviceMappings: [{ DeviceName: '/dev/xvdf', Ebs: { VolumeSize, ...rest } }] }),
  ).rejects.toThrow(tooHigh);
});

test('without strict, none of this applies', async () => {
  fixture.cloud.setStrict(false);
  onTestFinished(() => fixture.cloud.setStrict(true));
  await put('/kind/key', 'one');
  expect(await valuesOf('/kind')).toEqual(['one', 'one', 'one']);
  expect(await codeOf(volume({ Size: 1, Iops: 3001 }))).toBe('done');
  const Filters = [{ Name: 'cidr-block', Values: ['10.0.0.0/24'] }];
  expect((await fixture.ec2.send(new DescribeSubnetsCommand({ Filters }))).Subnets).toHaveLength(1);
});
