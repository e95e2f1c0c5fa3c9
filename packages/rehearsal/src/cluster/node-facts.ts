import { DescribeInstancesCommand, type Instance } from '@aws-sdk/client-ec2';
import { type Clients, tagKeys } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { ObservedNode } from '@moult/report/internal';
import type { ClusterConnection } from '@moult/service';
import type { RehearsedService } from '../rehearsed-service.js';

/** Timeout (ms) for querying a member's identity. A member that has just passed its health checks responds at once. */
const identifyMs = 10_000;

/** The clients and the cluster for observing its nodes. */
export interface NodeQuery {
  readonly clients: Clients;
  readonly service: RehearsedService;
  readonly description: ClusterDescription;
  readonly reach: ClusterConnection;
}

/**
 * Observes every node: its tagged instance, that instance's actual volume and address, and its member's identity. It queries EC2 and the
 * members directly, independently of the engine and the plan.
 */
export async function observeNodes({
  clients,
  service,
  description,
  reach,
}: NodeQuery): Promise<ReadonlyMap<string, ObservedNode>> {
  const instances = await listRunningInstances(clients.ec2Reads, description);
  const seen = description.nodes.map(async (node): Promise<[string, ObservedNode]> => {
    const own = instances.filter(({ Tags = [] }) =>
      Tags.some(({ Key, Value }) => Key === tagKeys.node && Value === node.name),
    );
    const self = await service
      .identify(node.name, reach, { deadlineMs: identifyMs })
      .catch(() => ({ nodeId: null, version: null }));
    return [node.name, { ...attachmentsOf(node, own), nodeId: self.nodeId, version: self.version }];
  });
  return new Map(await Promise.all(seen));
}

type NodeWanted = ClusterDescription['nodes'][number];

/** The cluster's running instances. There are few, so one page has them all. */
async function listRunningInstances(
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
 * The instance, data volume and address that a node actually has. The expected volume and address serve only to choose among several
 * candidates, so an unexpected one is still reported. Pure.
 */
export function attachmentsOf(
  { volumeId, serviceAddress }: Pick<NodeWanted, 'volumeId' | 'serviceAddress'>,
  instances: readonly Instance[],
): Pick<ObservedNode, 'instance' | 'volume' | 'address'> {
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
