import { expect, test } from 'vitest';
import type { BuildRun } from '../build/run.js';
import { ec2Error, fakeEc2, type FakeCall } from '../testing/fake-ec2.js';
import { chooseSubnet } from './choose-subnet.js';

const types = (architecture: string, Hypervisor = 'nitro') => ({
  InstanceTypes: [{ Hypervisor, ProcessorInfo: { SupportedArchitectures: [architecture] } }],
});
const answers: Readonly<Record<string, unknown>> = {
  DescribeInstanceTypes: types('x86_64'),
  DescribeInstanceTypeOfferings: { InstanceTypeOfferings: [{ Location: 'b' }] },
  DescribeSubnets: {
    Subnets: [
      { SubnetId: 'subnet-a', AvailabilityZone: 'a' },
      { SubnetId: 'subnet-b', AvailabilityZone: 'b' },
    ],
  },
};

function choose(changed: Readonly<Record<string, unknown>> = {}) {
  const log: string[] = [];
  const answer = ({ action }: FakeCall): unknown => {
    const given = { ...answers, ...changed }[action];
    if (given instanceof Error) throw given;
    return given;
  };
  const run = {
    settings: { ec2: fakeEc2(answer).ec2 },
    loaded: { definition: { instanceType: 't3.small' } },
    base: { architecture: 'x86_64' },
    log: { write: (text: string) => void log.push(text) },
  } as unknown as BuildRun;
  return { subnet: chooseSubnet(run), log };
}

test('a build goes to a zone that has its instance type', async () => {
  expect(await choose().subnet).toMatchObject({ SubnetId: 'subnet-b' });
});

test.each([
  [types('arm64'), 'is for arm64, and the image for x86_64'],
  [types('x86_64', 'xen'), 'is not a Nitro type'],
  [ec2Error('InvalidInstanceType'), 'does not exist in this region'],
])('an unsuitable instance type is refused before any resource is created: %j', async (type, because) => {
  await expect(choose({ DescribeInstanceTypes: type }).subnet).rejects.toThrow(because);
});

test('where no subnet is in such a zone, the zones are named', async () => {
  const { subnet } = choose({
    DescribeInstanceTypeOfferings: { InstanceTypeOfferings: [{ Location: 'c' }] },
  });
  await expect(subnet).rejects.toThrow('which is offered in c: name a subnet there with --subnet');
});

test('a build continues without permission to describe instance types', async () => {
  const denied = ec2Error('UnauthorizedOperation');
  const { subnet, log } = choose({ DescribeInstanceTypes: denied, DescribeInstanceTypeOfferings: denied });
  expect(await subnet).toMatchObject({ SubnetId: 'subnet-a' });
  expect(log).toHaveLength(2);
});
