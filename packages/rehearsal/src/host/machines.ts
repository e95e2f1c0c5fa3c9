import type { ClusterDescription } from '@moult/cluster-stack/internal';
import type { LocalCloud } from '@moult/local-cloud';
import type { MachineSummary } from '@moult/local-cloud/internal';
import Docker from 'dockerode';

/**
 * How often to check which instance each node is on (ms). A second is enough, because a new instance has its node's volume for several
 * seconds before it serves clients.
 */
const everyMs = 1_000;

/** A node and the data volume that identifies its instance. */
type NodeVolume = Pick<ClusterDescription['nodes'][number], 'name' | 'volumeId'>;

/** Maps instance ids to the nodes whose data volumes they have. Pure. */
export function machinesOfNodes(
  nodes: readonly NodeVolume[],
  machines: readonly Pick<MachineSummary, 'instanceId' | 'volumes'>[],
): ReadonlyMap<string, string> {
  return new Map(
    machines.flatMap(({ instanceId, volumes }) =>
      nodes.flatMap(({ name, volumeId }) =>
        volumes.includes(volumeId) ? [[instanceId, name] as const] : [],
      ),
    ),
  );
}

/** Reports the mapping of containers to nodes, initially and whenever a node changes its instance, until disposed. */
export function followMachines(
  cloud: Pick<LocalCloud, 'machines'>,
  { nodes }: { readonly nodes: readonly NodeVolume[] },
  tell: (containers: ReadonlyMap<string, string>) => void,
): Disposable {
  let told = '';
  const observe = async (): Promise<void> => {
    const machines = machinesOfNodes(nodes, cloud.machines());
    const now = [...machines].join();
    if (now === told) return;
    const containers = await listNodeContainers(machines);
    if (containers.size === machines.size) told = now;
    tell(containers);
  };
  // If Docker does not respond, the next poll retries. Until then no member's CPU waits are measured, so no delay is blamed on them.
  const timer = setInterval(() => void observe().catch(() => undefined), everyMs).unref();
  void observe().catch(() => undefined);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}

/** Maps container ids to nodes. The local cloud ends each container's name with its instance id. */
async function listNodeContainers(
  machines: ReadonlyMap<string, string>,
): Promise<ReadonlyMap<string, string>> {
  const listed = await new Docker().listContainers();
  return new Map(
    listed.flatMap(({ Id, Names }) =>
      [...machines].flatMap(([instance, node]) =>
        Names.some((name) => name.endsWith(instance)) ? [[Id, node] as const] : [],
      ),
    ),
  );
}
