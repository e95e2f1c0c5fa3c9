import type { BridgeFacts } from './bridge-network.js';
import { hasStatus, ignoreAbsence, type Engine } from './engine.js';
import { removeRules } from './firewall.js';
import { label, networkName, ruleComment } from './names.js';
import { HostConflict } from './port.js';

/** Creates a VPC's bridge as a Docker network. Throws {@link HostConflict} if its CIDR block overlaps one of Docker's address pools. */
export async function createBridge(
  engine: Engine,
  cloudId: string,
  facts: Omit<BridgeFacts, 'block'>,
): Promise<void> {
  const { vpcId, cidr, bridge, gateway } = facts;
  try {
    await engine.createNetwork({
      Name: networkName(cloudId, vpcId),
      Driver: 'bridge',
      CheckDuplicate: true,
      IPAM: { Driver: 'default', Config: [{ Subnet: cidr, Gateway: gateway }] },
      Options: { 'com.docker.network.bridge.name': bridge },
      Labels: { [label.cloud]: cloudId, [label.vpc]: vpcId },
    });
  } catch (error) {
    // A Docker network may hold an address pool without a route. The engine reports the overlap as 403.
    if (hasStatus(error, 403)) throw new HostConflict(`${cidr} overlaps a network of the container engine.`);
    throw error;
  }
}

/** Removes a VPC's bridge and its firewall rules, if they exist. */
export async function removeBridge(engine: Engine, cloudId: string, vpcId: string): Promise<void> {
  await removeRules(ruleComment(cloudId, vpcId));
  await ignoreAbsence(engine.getNetwork(networkName(cloudId, vpcId)).remove() as Promise<unknown>);
}
