import { CreateSubnetCommand, CreateVpcCommand, type EC2Client } from '@aws-sdk/client-ec2';
import { takeBlock } from './own-block.js';

/**
 * Creates a subnet for image builds in a CIDR block that is reserved for this process, because another local cloud on this host may be
 * using the default VPC's block.
 */
export async function createBuildSubnet(ec2: EC2Client): Promise<string> {
  const block = `10.${String(await takeBlock(100, 40))}.0.0/24`;
  const { Vpc } = await ec2.send(new CreateVpcCommand({ CidrBlock: block }));
  const subnet = new CreateSubnetCommand({ VpcId: Vpc?.VpcId, CidrBlock: block });
  return (await ec2.send(subnet)).Subnet?.SubnetId ?? '';
}
