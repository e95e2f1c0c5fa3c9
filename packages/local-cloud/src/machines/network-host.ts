import { addBlackhole, removeBlackhole } from './blackhole.js';
import { createBridge, removeBridge } from './bridge.js';
import { openBridgeNetwork, type BridgeFacts, type BridgeNetwork } from './bridge-network.js';
import { firstAddress } from './cidr.js';
import { conflictWith, readUsedBlocks, vpcBlock } from './conflicts.js';
import type { HostContext } from './host-context.js';
import { createLingering } from './lingering.js';
import { bridgeName, routeMetric } from './names.js';
import { HostConflict } from './port.js';
import { createSerial } from './serial.js';

/** A service that runs on a VPC's bridge for the bridge's lifetime, such as the metadata service or the endpoint proxy. */
export type BridgeService = (network: Omit<BridgeFacts, 'block'>) => Promise<AsyncDisposable>;

/** The VPCs of one cloud. */
export interface VpcNetworks {
  create(vpcId: string, cidr: string): Promise<void>;
  remove(vpcId: string): Promise<void>;
  get(vpcId: string): BridgeNetwork;
  /** Stops the bridges' services in this process. The bridges themselves are removed by cleanup. */
  closeServices(): Promise<void>;
}

interface Live {
  readonly network: BridgeNetwork;
  readonly services: readonly AsyncDisposable[];
}

/** Creates the manager of the VPCs' bridges. `services` are started on each new bridge and stopped before it is removed. */
export function createNetworks(
  host: Pick<HostContext, 'cloudId' | 'engine' | 'stateDir'>,
  services: readonly BridgeService[],
): VpcNetworks {
  const { cloudId, engine } = host;
  const live = new Map<string, Live>();
  const serial = createSerial();
  const lingering = createLingering(cloudId, serial);

  const create = async (vpcId: string, cidr: string): Promise<void> => {
    const known = live.get(vpcId)?.network;
    if (known?.cidr === cidr) return;
    if (known) throw new HostConflict(`${vpcId} exists already with ${known.cidr}.`);
    const block = vpcBlock(cidr);
    if (block === undefined) throw new HostConflict(`${cidr} is not a CIDR block between /16 and /28.`);
    const taken = conflictWith(block, await readUsedBlocks(routeMetric(cloudId)));
    if (taken !== undefined)
      throw new HostConflict(`${cidr} overlaps ${taken}, which this host already uses.`);
    const facts = { vpcId, cidr, block, bridge: bridgeName(cloudId, vpcId), gateway: firstAddress(block) };
    const removeNarrower = lingering.takeOver(cidr);
    try {
      live.set(vpcId, await openBridge(host, facts, services));
    } finally {
      // Remove the blackhole routes of earlier, smaller VPCs only now that this VPC has its own, so that their traffic can never leave the
      // host.
      await removeNarrower();
    }
  };

  const remove = async (vpcId: string): Promise<void> => {
    const one = live.get(vpcId);
    if (one === undefined) return;
    await Promise.all(one.services.map((service) => service[Symbol.asyncDispose]()));
    await removeBridge(engine, cloudId, vpcId);
    live.delete(vpcId);
    lingering.linger(one.network.cidr);
  };

  return {
    create: (vpcId, cidr) => serial(() => create(vpcId, cidr)),
    remove: (vpcId) => serial(() => remove(vpcId)),
    get: (vpcId) => {
      const one = live.get(vpcId);
      if (one === undefined) throw new Error(`${vpcId} has no network on this host.`);
      return one.network;
    },
    closeServices: async () => {
      const all = [...live.values()].flatMap(({ services }) => services);
      live.clear();
      await Promise.all(all.map((service) => service[Symbol.asyncDispose]()));
      lingering.stop();
    },
  };
}

/** Creates a bridge with its blackhole route and services, and rolls everything back on failure. */
async function openBridge(
  { cloudId, engine, stateDir }: Pick<HostContext, 'cloudId' | 'engine' | 'stateDir'>,
  facts: BridgeFacts,
  services: readonly BridgeService[],
): Promise<Live> {
  try {
    await addBlackhole(cloudId, facts.cidr);
    await createBridge(engine, cloudId, facts);
    const network = await openBridgeNetwork(facts, stateDir);
    return { network, services: await startServices(network, services) };
  } catch (error) {
    await removeBridge(engine, cloudId, facts.vpcId);
    await removeBlackhole(cloudId, facts.cidr);
    throw error;
  }
}

/** Starts all services, and stops the started ones if any fails. */
async function startServices(
  network: BridgeNetwork,
  services: readonly BridgeService[],
): Promise<readonly AsyncDisposable[]> {
  const starts = await Promise.allSettled(services.map((service) => service(network)));
  const failed = starts.find((start) => start.status === 'rejected');
  const running = starts.flatMap((start) => (start.status === 'fulfilled' ? [start.value] : []));
  if (failed === undefined) return running;
  await Promise.all(running.map((service) => service[Symbol.asyncDispose]()));
  throw failed.reason;
}
