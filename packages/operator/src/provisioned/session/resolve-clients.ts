import type { ClientPort, ClusterClients, ClusterDescription } from '@moult/cluster-stack/internal';
import type { Config } from '../../account/settings/config.js';
import { sources } from '../../account/settings/sources.js';

/** A cluster's current and requested clients. */
export interface ClientsRequest {
  readonly asked: Config['clients'];
  readonly current: Pick<ClusterDescription, 'clients' | 'securityGroupId'> | null;
  /** The ports that the release serves to clients. Undefined if there are none. */
  readonly ports: readonly ClientPort[] | undefined;
}

/**
 * Resolves who may connect: the value of `--clients`, else the cluster's current clients, on the target release's ports. Undefined if
 * clients were never allowed. Pure.
 */
export function clientsOf({ asked, current, ports = [] }: ClientsRequest): ClusterClients | undefined {
  const before = current?.clients;
  if (asked === undefined) {
    // Without `--clients`, a cluster whose client ports were closed stays closed, also after an upgrade to another release.
    if (before === undefined || isClosed(before)) return before && { ports: [], from: [] };
    return { ports, from: before.from };
  }
  if (asked.includes('none')) return before && { ports: [], from: [] };
  // The cluster's own security groups are dropped from the list, because they are always allowed and EC2 rejects a duplicate rule.
  const known = new Set(['group', current?.securityGroupId, before?.securityGroupId]);
  return { ports, from: [...new Set(asked)].filter((one) => !known.has(one)) };
}

/** Why a release cannot accept clients. Empty if it can. Pure. */
export function clientRefusals({ asked, ports = [] }: ClientsRequest, release: string): readonly string[] {
  if (asked === undefined || asked.includes('none') || ports.length > 0) return [];
  return [`${release} has no client ports, so ${sources.clients.flag} cannot be used.`];
}

/** Formats the clients: `machines with the clients' group, sg-1`. Pure. */
export function clientsText(clients: ClusterClients | undefined): string {
  if (clients === undefined || isClosed(clients)) return 'none';
  return ["machines with the clients' group", ...clients.from].join(', ');
}

/** The steps that let applications reach the cluster, a line each. Pure. */
export function clientLines({
  clients,
  securityGroupId,
}: Pick<ClusterDescription, 'clients' | 'securityGroupId'>): readonly string[] {
  if (clients === undefined || isClosed(clients)) return [];
  const back = clients.ports.filter(({ ways }) => ways === 'both');
  const ports = back.map(({ port, protocol }) => `${String(port)}/${protocol}`).join(' and ');
  return [
    `applications: give their machines the security group ${clients.securityGroupId}`,
    ...(clients.from.length === 0 || back.length === 0
      ? []
      : [
          `machines of ${clients.from.join(', ')} must allow inbound ${ports} from ${securityGroupId} and ${clients.securityGroupId}`,
        ]),
  ];
}

function isClosed({ ports, from }: ClusterClients): boolean {
  return ports.length === 0 && from.length === 0;
}
