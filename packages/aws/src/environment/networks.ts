import { DescribeAvailabilityZonesCommand, paginateDescribeVpcs, type EC2Client } from '@aws-sdk/client-ec2';
import { tagKeys, tagOf } from '../ec2/tags.js';

/** A VPC, and the cluster that its tags name. */
export interface VpcFound {
  readonly id: string;
  /** All CIDR blocks of the VPC, such as `10.77.0.0/16`. */
  readonly blocks: readonly string[];
  /** The account that owns the VPC, which is not the caller's if the VPC is shared. */
  readonly owner?: string | undefined;
  readonly environment: string | undefined;
  readonly cluster: string | undefined;
  /** The expiry (ISO 8601) of a temporary environment. */
  readonly expires: string | undefined;
}

/** Every VPC of the region. */
export async function listVpcs(ec2: EC2Client): Promise<readonly VpcFound[]> {
  const found: VpcFound[] = [];
  for await (const { Vpcs = [] } of paginateDescribeVpcs({ client: ec2 }, {})) {
    for (const { VpcId: id = '', CidrBlock = '', CidrBlockAssociationSet = [], OwnerId, Tags } of Vpcs) {
      const more = CidrBlockAssociationSet.map(({ CidrBlock: block = '' }) => block);
      found.push({
        id,
        blocks: [...new Set([CidrBlock, ...more].filter((block) => block !== ''))],
        owner: OwnerId,
        environment: tagOf(Tags, tagKeys.environment),
        cluster: tagOf(Tags, tagKeys.cluster),
        expires: tagOf(Tags, tagKeys.expires),
      });
    }
  }
  return found;
}

/** The region's available availability zones, sorted. */
export async function listAvailableZones(ec2: EC2Client): Promise<readonly string[]> {
  const Filters = [
    { Name: 'state', Values: ['available'] },
    { Name: 'zone-type', Values: ['availability-zone'] },
  ];
  const { AvailabilityZones = [] } = await ec2.send(new DescribeAvailabilityZonesCommand({ Filters }));
  return AvailabilityZones.map(({ ZoneName = '' }) => ZoneName).sort();
}
