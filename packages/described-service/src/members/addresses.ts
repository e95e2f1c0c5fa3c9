import { isIP } from 'node:net';
import type { ClusterConnection } from '@moult/service';
import { listAddresses } from './endpoint.js';
import type { CallInput, DescribedMember } from './member.js';

/** The name of the node with this private address: `ip-10-0-1-5`. */
export function nodeName(address: string): string {
  return `ip-${address.replaceAll(/[^\da-f]/g, '-')}`;
}

/** The host in an address, `host:port`, `name@host` or URL. */
function hostOf(text: string): string {
  if (isIP(text) !== 0) return text;
  const [, bracketed, plain] = /^(?:\w+:\/\/)?(?:[^@:/]+@)?(?:\[([^\]]+)\]|([^:/]+))/.exec(text) ?? [];
  return (bracketed ?? plain ?? text).toLowerCase();
}

/** Whether a member refers to a peer by an IP address, and not by a host name. */
export function hasIpAddress(text: string): boolean {
  return isIP(hostOf(text)) !== 0;
}

/** Maps the addresses and host names that members report to node names. */
export class NodeFinder {
  readonly #addresses: ReadonlyMap<string, string>;
  /** Caches host names that resolved to a node. This is safe because an instance keeps its address. */
  readonly #resolved = new Map<string, string>();
  readonly #ids = new Map<string, string>();

  constructor(connection: ClusterConnection) {
    this.#addresses = listAddresses(connection);
  }

  addressOf(node: string): string | undefined {
    return this.#addresses.get(node);
  }

  /** Remembers a member's id, by which the members of a service without a leader may list it. */
  noteId(node: string, id: string): void {
    this.#ids.set(node, id);
  }

  /** The one node whose member has this id. */
  findById(id: string): string | undefined {
    const owners = [...this.#ids].filter(([, one]) => one === id);
    return owners.length === 1 ? owners[0]?.[0] : undefined;
  }

  /** The node at an address, or undefined. A host name is resolved on the instance of the member that reported it. */
  async find(text: string, member: DescribedMember, input: CallInput): Promise<string | undefined> {
    const host = hostOf(text);
    // A member may list itself by the wildcard address that it listens on.
    if (isIP(host) !== 0 && /^[0.:]+$/.test(host)) return member.node;
    const known = this.#nodeAt([host]) ?? this.#resolved.get(host);
    if (known !== undefined || isIP(host) !== 0 || !/^[a-z\d][\w.-]*$/.test(host)) return known;
    const lines = await member.send({ run: ['getent', 'ahosts', host] }, input).catch(() => '');
    const addresses = lines.split(/\s+/).filter((word) => isIP(word) !== 0);
    // A host name that resolves to loopback is the reporting member's own, because Debian's /etc/hosts maps it so. This result is valid
    // only on that member, so it is not cached.
    if (addresses.length > 0 && addresses.every((one) => /^127\.|^::1$/.test(one))) return member.node;
    const node = this.#nodeAt(addresses);
    if (node !== undefined) this.#resolved.set(host, node);
    return node;
  }

  /** The one node that has any of these addresses. Undefined if several do, as for a load balancer's name. */
  #nodeAt(addresses: readonly string[]): string | undefined {
    const nodes = [...this.#addresses].filter(([, address]) => addresses.includes(address));
    return nodes.length === 1 ? nodes[0]?.[0] : undefined;
  }
}
