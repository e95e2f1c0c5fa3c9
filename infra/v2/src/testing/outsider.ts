import {
  AuthorizeSecurityGroupIngressCommand,
  CreateSecurityGroupCommand,
  DescribeInstancesCommand,
  RunInstancesCommand,
} from '@aws-sdk/client-ec2';
import { removeResource } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { Laboratory } from '@moult/laboratory';
import { vi } from 'vitest';

/** Launches an instance in a cluster's first subnet, outside its security groups. Disposal terminates it. */
export async function launchOutsider(
  { clients: { ec2, ec2Reads }, cloud }: Pick<Laboratory, 'clients' | 'cloud'>,
  { vpcId, nodes: [first] }: ClusterDescription,
): Promise<AsyncDisposable & { readonly instance: string }> {
  const named = { GroupName: `outsider-${vpcId}`, Description: 'may be logged in to', VpcId: vpcId };
  const { GroupId: group = '' } = await ec2.send(new CreateSecurityGroupCommand(named));
  const ssh = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22, IpRanges: [{ CidrIp: '0.0.0.0/0' }] };
  await ec2.send(new AuthorizeSecurityGroupIngressCommand({ GroupId: group, IpPermissions: [ssh] }));
  const { Instances: [launched] = [] } = await ec2.send(
    new RunInstancesCommand({
      ImageId: cloud.baseImageId,
      InstanceType: 't3.small',
      KeyName: 'operator',
      MinCount: 1,
      MaxCount: 1,
      SubnetId: first?.subnetId,
      SecurityGroupIds: [group],
    }),
  );
  const instance = launched?.InstanceId ?? '';
  // EC2 reads are eventually consistent, and the instance's address is needed to connect.
  const InstanceIds = [instance];
  await vi.waitFor(() => ec2Reads.send(new DescribeInstancesCommand({ InstanceIds })), {
    timeout: 20_000,
    interval: 500,
  });
  return {
    instance,
    [Symbol.asyncDispose]: async () => {
      await removeResource(ec2Reads, { kind: 'instance', id: instance });
      await removeResource(ec2Reads, { kind: 'security-group', id: group });
    },
  };
}
