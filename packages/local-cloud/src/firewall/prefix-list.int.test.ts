import {
  AuthorizeSecurityGroupIngressCommand,
  CreateManagedPrefixListCommand,
  CreateSecurityGroupCommand,
  CreateSubnetCommand,
  CreateVpcCommand,
  EC2Client,
  ModifyManagedPrefixListCommand,
  RunInstancesCommand,
} from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { LocalCloud } from '../cloud.js';
import { probeSsh } from '../conformance/ssh-probe.js';
import { eventually } from '../conformance/wait.js';

/** Creates a prefix list with the host's address, which instances see as their router. */
async function makeList(ec2: EC2Client): Promise<{ PrefixListId: string; CurrentVersion: number }> {
  const { PrefixList: { PrefixListId = '', Version = 0 } = {} } = await ec2.send(
    new CreateManagedPrefixListCommand({
      PrefixListName: 'office',
      AddressFamily: 'IPv4',
      MaxEntries: 2,
      Entries: [{ Cidr: '10.90.0.1/32' }],
    }),
  );
  return { PrefixListId, CurrentVersion: Version };
}

/** Launches an instance whose sshd is open to the prefix list, and returns its address. */
async function machineBehind(cloud: LocalCloud, ec2: EC2Client, PrefixListId: string): Promise<string> {
  const CidrBlock = '10.90.0.0/24';
  const { Vpc: { VpcId } = {} } = await ec2.send(new CreateVpcCommand({ CidrBlock }));
  const { Subnet: { SubnetId } = {} } = await ec2.send(new CreateSubnetCommand({ VpcId, CidrBlock }));
  const group = new CreateSecurityGroupCommand({ GroupName: 'office', Description: 'office', VpcId });
  const { GroupId } = await ec2.send(group);
  const ssh = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22, PrefixListIds: [{ PrefixListId }] };
  await ec2.send(new AuthorizeSecurityGroupIngressCommand({ GroupId, IpPermissions: [ssh] }));
  const { Instances: [made] = [] } = await ec2.send(
    new RunInstancesCommand({
      ImageId: cloud.baseImageId,
      InstanceType: 't3.micro',
      MinCount: 1,
      MaxCount: 1,
      SubnetId,
      SecurityGroupIds: GroupId === undefined ? [] : [GroupId],
    }),
  );
  await cloud.idle();
  return made?.PrivateIpAddress ?? '';
}

async function greets(address: string): Promise<boolean> {
  using sshProbe = await probeSsh(address);
  return sshProbe.banner === 'SSH-';
}

test('a rule that names a prefix list admits an address only while the list contains it', async () => {
  await using cloud = await LocalCloud.start({ seed: 1 });
  const { endpoint, region, credentials } = cloud;
  const ec2 = new EC2Client({ endpoint, region, credentials });
  const list = await makeList(ec2);
  const address = await machineBehind(cloud, ec2, list.PrefixListId);
  await eventually('sshd', async () => ((await greets(address)) ? true : undefined));
  const { PrefixList } = await ec2.send(
    new ModifyManagedPrefixListCommand({ ...list, RemoveEntries: [{ Cidr: '10.90.0.1/32' }] }),
  );
  expect(await greets(address)).toBe(false);
  const again = { ...list, CurrentVersion: PrefixList?.Version, AddEntries: [{ Cidr: '10.90.0.0/24' }] };
  await ec2.send(new ModifyManagedPrefixListCommand(again));
  expect(await greets(address)).toBe(true);
  expect(cloud.failures()).toEqual([]);
});
