import { DescribeInstancesCommand, type Instance } from '@aws-sdk/client-ec2';
import { type Clients, tagKeys } from '@moult/aws';
import type { ServiceReach } from '@moult/cli';
import type { ClusterDescription } from '@moult/cluster-stack';
import type { NodeSeen } from '@moult/report';
import type { RehearsedService } from '../rehearsed-service.js';

/** A member that has just passed its health checks responds at once (ms). */
const identifyMs = 10_000;

/** What is asked, and whom. */
export interface NodeQuestions {
  readonly clients: Clients;
  readonly service: RehearsedService;
  readonly description: ClusterDescription;
  readonly reach: ServiceReach;
}

/**
 * Looks at every node: which instance is tagged as it, which volume and address that one really has, and what its member says
 * of itself. Asked of EC2 and of the members directly, not of the engine, and not by what the plan wants to be there.
 */
export async function seeNodes({
  clients,
  service,
  description,
  reach,
}: NodeQuestions): Promise<ReadonlyMap<string, NodeSeen>> {
  const instances = await runningOf(clients.ec2Reads, description);
  const seen = description.nodes.map(async (node): Promise<[string, NodeSeen]> => {
    const own = instances.filter(({ Tags = [] }) =>
      Tags.some(({ Key, Value }) => Key === tagKeys.node && Value === node.name),
    );
    const self = await service
      .identify(node.name, reach, { deadlineMs: identifyMs })
      .catch(() => ({ nodeId: null, version: null }));
    return [node.name, { ...standsOn(node, own), nodeId: self.nodeId, version: self.version }];
  });
  return new Map(await Promise.all(seen));
}

type NodeWanted = ClusterDescription['nodes'][number];

/** The cluster's instances that run: a few, so one page has them all. */
async function runningOf(
  ec2: Clients['ec2Reads'],
  { environment, cluster }: ClusterDescription,
): Promise<readonly Instance[]> {
  const Filters = [
    { Name: `tag:${tagKeys.environment}`, Values: [environment] },
    { Name: `tag:${tagKeys.cluster}`, Values: [cluster] },
    { Name: 'instance-state-name', Values: ['running'] },
  ];
  const { Reservations = [] } = await ec2.send(new DescribeInstancesCommand({ Filters }));
  return Reservations.flatMap(({ Instances = [] }) => Instances);
}

/**
 * What a node stands on. What is wanted comes first only where there is a choice: of two instances of a node the one that has
 * its volume, of several volumes or addresses the node's own. One that has something else is seen with that. Pure.
 */
export function standsOn(
  { volumeId, serviceAddress }: Pick<NodeWanted, 'volumeId' | 'serviceAddress'>,
  instances: readonly Instance[],
): Pick<NodeSeen, 'instance' | 'volume' | 'address'> {
  const seen = instances.map((instance) => ({
    instance: instance.InstanceId ?? null,
    volume: preferred(volumeId, dataVolumesOf(instance)),
    address: preferred(serviceAddress, secondaryAddressesOf(instance)),
  }));
  const none = { instance: null, volume: null, address: null };
  return seen.find(({ volume }) => volume === volumeId) ?? seen[0] ?? none;
}

function preferred(wanted: string, there: readonly string[]): string | null {
  return there.includes(wanted) ? wanted : (there[0] ?? null);
}

function dataVolumesOf({ BlockDeviceMappings = [], RootDeviceName }: Instance): readonly string[] {
  return BlockDeviceMappings.flatMap(({ DeviceName, Ebs }) =>
    DeviceName !== RootDeviceName && Ebs?.Status === 'attached' ? (Ebs.VolumeId ?? []) : [],
  );
}

function secondaryAddressesOf({ NetworkInterfaces = [] }: Instance): readonly string[] {
  return NetworkInterfaces.flatMap(({ PrivateIpAddresses = [] }) =>
    PrivateIpAddresses.flatMap(({ Primary, PrivateIpAddress }) =>
      Primary === true ? [] : (PrivateIpAddress ?? []),
    ),
  );
}
