import { DescribeSubnetsCommand, type EC2Client, type Subnet } from '@aws-sdk/client-ec2';
import { findInstanceType, unfit, listZonesOffering, withAllPages } from '@moult/aws/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { BuildRefused } from '../build-refused.js';
import type { BuildRun } from '../build/run.js';

/**
 * Chooses the subnet for the build's instances: the given one, or a default subnet in a zone that offers the instance type. An unsuitable
 * type is refused before any resource is created. Failures to describe the type, such as missing permissions, are only logged.
 */
export async function chooseSubnet(
  run: Pick<BuildRun, 'settings' | 'loaded' | 'base' | 'log'>,
): Promise<Subnet> {
  const { settings, loaded, base, log } = run;
  const { ec2, subnetId } = settings;
  const { instanceType } = loaded.definition;
  const ask = async <Answer>(question: Promise<Answer>): Promise<Answer | 'unknown'> =>
    question.catch((error: unknown) => {
      log.write(`Cannot describe instance type ${instanceType}: ${errorMessage(error)}\n`);
      return 'unknown' as const;
    });
  const [type, zones, subnets] = await Promise.all([
    ask(findInstanceType(ec2, instanceType)),
    ask(listZonesOffering(ec2, instanceType)),
    listSubnets(ec2, subnetId),
  ]);
  const because = type === 'unknown' ? null : unfit(instanceType, type, base.architecture ?? null);
  if (because !== null) throw new BuildRefused('launch', `image.ts: instanceType: ${because}`);
  const subnet = subnets.find(
    ({ AvailabilityZone: zone = '' }) => zones === 'unknown' || zones.includes(zone),
  );
  if (subnet !== undefined) return subnet;
  throw new BuildRefused('launch', noSubnetMessage({ subnetId, instanceType, zones, found: subnets.length }));
}

async function listSubnets(ec2: EC2Client, subnetId: string | undefined): Promise<readonly Subnet[]> {
  const { Subnets = [] } = await ec2.send(
    subnetId === undefined
      ? withAllPages(new DescribeSubnetsCommand({ Filters: [{ Name: 'default-for-az', Values: ['true'] }] }))
      : new DescribeSubnetsCommand({ SubnetIds: [subnetId] }),
  );
  return Subnets;
}

function noSubnetMessage(seen: {
  readonly subnetId: string | undefined;
  readonly instanceType: string;
  readonly zones: readonly string[] | 'unknown';
  readonly found: number;
}): string {
  const { subnetId, instanceType, zones, found } = seen;
  if (found > 0) {
    const where = `which is offered in ${[zones].flat().join(', ')}`;
    return subnetId === undefined
      ? `No default subnet is in a zone that has instance type ${instanceType}, ${where}: name a subnet there with --subnet.`
      : `The zone of subnet ${subnetId} has no instance type ${instanceType}, ${where}: name a subnet there with --subnet.`;
  }
  return subnetId === undefined
    ? 'There is no default subnet in this region to build in: name one with --subnet.'
    : `There is no subnet ${subnetId} in this region.`;
}
