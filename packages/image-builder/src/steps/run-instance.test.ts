import { expect, test } from 'vitest';
import type { BuildRun } from '../build/run.js';
import { ec2Error, fakeEc2 } from '../testing/fake-ec2.js';
import { runInstance } from './run-instance.js';

const access = { subnetId: 'subnet-1', groupId: 'sg-1', keyName: 'build', privateKey: '' };
const what = { role: 'build', imageId: 'ami-1', userData: '' };

function launchAgainst(
  codes: readonly string[],
  { kmsKey, tags }: Partial<BuildRun['settings']> = {},
  rootGiB?: number,
) {
  const left = [...codes];
  const { ec2, calls } = fakeEc2(() => {
    const code = left.shift();
    if (code !== undefined) throw ec2Error(code);
    return { Instances: [{ InstanceId: 'i-1' }] };
  });
  const run = {
    settings: { ec2, kmsKey },
    mark: { build: 'b', owner: { host: 'h', pid: 1, started: 1 }, expires: new Date(0), tags },
    loaded: { definition: { instanceType: 't3.small', rootGiB } },
    base: { rootDevice: '/dev/xvda' },
  } as unknown as BuildRun;
  return { instance: runInstance(run, access, what), calls };
}

test('a launch is retried with the same client token until the security group and key pair are visible', async () => {
  const { instance, calls } = launchAgainst(['InvalidGroup.NotFound', 'InvalidKeyPair.NotFound']);
  expect(await instance).toBe('i-1');
  expect(new Set(calls.map(({ input }) => input['ClientToken'])).size).toBe(1);
  expect(calls).toHaveLength(3);
});

test('a permanent error is reported without retrying', async () => {
  const { instance, calls } = launchAgainst(['InvalidParameterValue']);
  await expect(instance).rejects.toThrow('InvalidParameterValue');
  expect(calls).toHaveLength(1);
});

test("the root volume gets the KMS key, and every resource of the launch the user's tags", async () => {
  const { instance, calls } = launchAgainst([], { kmsKey: 'arn:key', tags: { team: 'payments' } });
  await instance;
  const Tags: unknown = expect.arrayContaining([{ Key: 'team', Value: 'payments' }]);
  expect(calls[0]?.input).toMatchObject({
    BlockDeviceMappings: [{ Ebs: { Encrypted: true, KmsKeyId: 'arn:key' } }],
    TagSpecifications: ['instance', 'volume', 'network-interface'].map((ResourceType) => ({
      ResourceType,
      Tags,
    })),
  });
});

test('the root volume has the size that the definition names', async () => {
  const { instance, calls } = launchAgainst([], {}, 20);
  await instance;
  expect(calls[0]?.input).toMatchObject({ BlockDeviceMappings: [{ Ebs: { VolumeSize: 20 } }] });
});
