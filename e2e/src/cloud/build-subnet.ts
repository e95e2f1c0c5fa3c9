import { CreateSubnetCommand, CreateVpcCommand, type EC2Client } from '@aws-sdk/client-ec2';

/** The CIDR blocks to try, in order. Each concurrent rehearsal on a host takes one. */
const blocks: readonly string[] = Array.from({ length: 16 }, (_, at) => `10.140.${String(at)}.0/24`);

/**
 * Creates a subnet for image builds in a local cloud, which removes it when it stops. The default VPC is often unusable: its block,
 * 172.31.0.0/16, is taken if the host is itself in a default VPC, or if another local cloud builds there. Returns undefined, which stands
 * for the default VPC, if the host uses all of the other blocks.
 */
export async function createBuildSubnet(ec2: EC2Client): Promise<string | undefined> {
  for (const CidrBlock of blocks) {
    try {
      const { Vpc } = await ec2.send(new CreateVpcCommand({ CidrBlock }));
      return (await ec2.send(new CreateSubnetCommand({ VpcId: Vpc?.VpcId, CidrBlock }))).Subnet?.SubnetId;
    } catch (error) {
      // The local cloud returns this error for a block that the host already routes.
      if (!(error instanceof Error) || error.name !== 'InvalidVpc.Range') throw error;
    }
  }
  return undefined;
}
