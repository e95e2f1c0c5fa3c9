import { readFile } from 'node:fs/promises';
import { bootFolder } from './boot-folder.js';
import { contains, type Block } from './cidr.js';
import { runHostCommand } from './host-command.js';
import { createMembers } from './members.js';
import { keepNeighbours } from './neighbour-table.js';
import { pinPort } from './ports.js';
import { createSerial } from './serial.js';

/** The name and addresses of a VPC's bridge. */
export interface BridgeFacts {
  readonly vpcId: string;
  readonly cidr: string;
  readonly block: Block;
  readonly bridge: string;
  /** The VPC router's address, which is the host's address on this bridge. */
  readonly gateway: string;
}

/** One VPC's Linux bridge and the addresses of the containers on it. */
export interface BridgeNetwork extends BridgeFacts {
  /**
   * Connects a started container: binds its MAC address to its bridge port, and updates the static neighbour (ARP) tables of the host and
   * all containers.
   */
  plug(instanceId: string, pid: number): Promise<void>;
  /** Disconnects a stopped container, which keeps its addresses. */
  unplug(instanceId: string): Promise<void>;
  /** Routes these addresses exclusively to the given instance. */
  assign(instanceId: string, addresses: readonly string[]): Promise<void>;
  addressesOf(instanceId: string): readonly string[];
  /** Removes a container and frees its addresses. */
  forget(instanceId: string): Promise<void>;
}

/** Takes over an existing bridge and disables ARP on it, so that it uses only static neighbour entries. */
export async function openBridgeNetwork(facts: BridgeFacts, stateDir: string): Promise<BridgeNetwork> {
  const mac = (await readFile(`/sys/class/net/${facts.bridge}/address`, 'utf8')).trim();
  await runHostCommand('ip', ['link', 'set', facts.bridge, 'arp', 'off']);
  const members = createMembers(facts.bridge, {
    router: [facts.gateway, mac],
    keep: (id, lines) => keepNeighbours(bootFolder(stateDir, id), lines),
  });
  const serial = createSerial();
  return {
    ...facts,
    plug: (id, pid) =>
      serial(async () => {
        members.plug(id, await pinPort(pid, facts.bridge));
        await members.spread();
      }),
    unplug: (id) =>
      serial(() => {
        members.unplug(id);
        return Promise.resolve();
      }),
    assign: (id, addresses) =>
      serial(async () => {
        const stray = addresses.find((address) => !contains(facts.block, address));
        if (stray !== undefined) throw new Error(`${stray} is not inside ${facts.cidr} of ${facts.vpcId}.`);
        members.assign(id, addresses);
        await members.spread();
      }),
    addressesOf: (id) => members.addressesOf(id),
    forget: (id) =>
      serial(async () => {
        members.forget(id);
        await members.spread();
      }),
  };
}
