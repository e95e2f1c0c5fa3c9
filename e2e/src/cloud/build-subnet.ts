import { randomInt } from 'node:crypto';
import { CreateSubnetCommand, CreateVpcCommand } from '@aws-sdk/client-ec2';
import type { RehearsalCloud } from './rehearsal-cloud.js';

/** How many /24 blocks of 10.140.0.0/16 are tried. */
const attempts = 16;

/**
 * Creates a subnet for image builds in a local cloud, which removes it when it stops. The default VPC is often unusable: its block,
 * 172.31.0.0/16, is taken if the host is itself in a default VPC, or if another local cloud builds there. Returns undefined, which stands
 * for the default VPC, on any other cloud and if no block is free.
 */
export async function createBuildSubnet({
  clients: { ec2 },
  local,
}: Pick<RehearsalCloud, 'clients' | 'local'>): Promise<string | undefined> {
  if (local === null) return undefined;
  for (let attempt = 0; attempt < attempts; attempt += 1) {
    // The block is random, because a rehearsal that has just released one would report its new owner's routes as leftovers.
    const CidrBlock = `10.140.${String(randomInt(256))}.0/24`;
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
