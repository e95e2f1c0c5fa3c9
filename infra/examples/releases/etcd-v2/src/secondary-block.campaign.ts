import {
  AssociateVpcCidrBlockCommand,
  CreateSubnetCommand,
  CreateVpcCommand,
  CreateVpcEndpointCommand,
  DescribeNetworkInterfacesCommand,
  RunInstancesCommand,
} from '@aws-sdk/client-ec2';
import { etcd } from '@moult/etcd-probe/service';
import { Laboratory, scripts, takeBlock } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';

const { v2 } = scripts.etcd;

let lab: Laboratory;
let primary: string;
let secondary: string;
let VpcId: string | undefined;
const subnets: string[] = [];

async function createSubnet(CidrBlock: string, zone: string): Promise<string> {
  const command = new CreateSubnetCommand({
    VpcId,
    CidrBlock,
    AvailabilityZone: `${lab.cloud.region}${zone}`,
  });
  return (await lab.clients.ec2.send(command)).Subnet?.SubnetId ?? '';
}

beforeAll(async () => {
  // The random seed 4 is deliberate: with cached images, the local cloud then assigns a subnet's last address to the first network
  // interface that requests no specific one.
  lab = await Laboratory.open(etcd, 4, [], { addresses: 'anywhere' });
  const { ec2 } = lab.clients;
  primary = `10.${String(await takeBlock(64, 26))}`;
  secondary = `10.${String(await takeBlock(64, 26))}`;
  VpcId = (await ec2.send(new CreateVpcCommand({ CidrBlock: `${primary}.0.0/16` }))).Vpc?.VpcId;
  await ec2.send(new AssociateVpcCidrBlockCommand({ VpcId, CidrBlock: `${secondary}.0.0/16` }));
  for (const [at, zone] of ['a', 'b', 'c'].entries())
    subnets.push(await createSubnet(`${secondary}.${String(at + 1)}.0/28`, zone));
  for (const service of ['ssm', 'ec2']) {
    const ServiceName = `com.amazonaws.${lab.cloud.region}.${service}`;
    await ec2.send(
      new CreateVpcEndpointCommand({
        VpcId,
        ServiceName,
        VpcEndpointType: 'Interface',
        PrivateDnsEnabled: true,
      }),
    );
  }
}, 900_000);

afterAll(() => lab[Symbol.asyncDispose]());

test('etcd forms in small subnets of a secondary CIDR block, wherever EC2 picks addresses', async () => {
  // Allow SSH from the test host, which on the local cloud has the first address of the instances' CIDR block.
  const env = { MOULT_OPERATOR_CIDR: `${secondary}.0.1/32` };
  const end = await lab.type([v2, 'create', '--subnets', subnets.join(',')], { env });
  expect(end.code, end.said).toBe(0);
  expect(end.said).not.toContain('primary CIDR block');
  const { network } = await lab.describe();
  const command = new DescribeNetworkInterfacesCommand({
    NetworkInterfaceIds: Object.values(network?.holders ?? {}),
  });
  const { NetworkInterfaces = [] } = await lab.clients.ec2.send(command);
  expect(NetworkInterfaces.map(({ PrivateIpAddress }) => PrivateIpAddress).sort()).toEqual(
    ['1', '2', '3'].map((subnet) => `${secondary}.${subnet}.13`),
  );
  // Once the cluster exists, Terraform no longer sets the primary addresses of the network interfaces that hold unused service addresses.
  // That must not cause a planned change.
  await lab.expectConverged(env);
}, 600_000);

test('the local cloud refuses instances in two CIDR blocks of one VPC', async () => {
  const SubnetId = await createSubnet(`${primary}.1.0/28`, 'a');
  const { imageId: ImageId } = await lab.describe();
  const launch = new RunInstancesCommand({
    ImageId,
    SubnetId,
    InstanceType: 't3.small',
    MinCount: 1,
    MaxCount: 1,
  });
  await expect(lab.clients.ec2.send(launch)).rejects.toMatchObject({ name: 'UnsupportedOperation' });
});
