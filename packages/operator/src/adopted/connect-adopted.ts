import { type ClientSettings, CommandFailed, requireCapability } from '@moult/service';
import { withTunnel, type ConnectRequest } from '../tunnel/with-tunnel.js';
import { dialMember, leaderPosition } from '../tunnel/dial-member.js';
import type { Account } from './cluster/account.js';
import { openAdopted } from './open-adopted.js';
import type { AdoptedCluster } from './cluster/record.js';
import { type AdoptableService, adoptableService } from './cluster/services.js';

/**
 * Points the service's command line at the tunnels. Certificates and logins stay as the shell has them. Pure.
 * @throws {CommandFailed} (1) if the service does not say how.
 */
export function adoptedSettings(
  { name, adoption }: AdoptableService,
  { nodes: [first] }: Pick<AdoptedCluster, 'nodes'>,
  addresses: readonly string[],
): ClientSettings {
  if (first === undefined || adoption.clientVariables === undefined)
    throw CommandFailed.of(
      'not-supported',
      1,
      `The service ${name} lacks "adoption.clientVariables", so Moult cannot connect its command line.`,
    );
  const urls = addresses.map((address) => `${first.api.scheme}://${address}`);
  return { variables: adoption.clientVariables(urls, first.api), files: {} };
}

/** Lets clients on this machine reach an adopted cluster, as long as a program runs or until it is stopped. */
export async function connectAdopted(
  account: Account,
  cluster: AdoptedCluster,
  request: Omit<ConnectRequest, 'say' | 'stop'>,
): Promise<number> {
  const service = await adoptableService(account.services, cluster.service);
  const client = requireCapability(service, 'client');
  await using opened = await openAdopted(account, cluster);
  const members = cluster.nodes.map(({ name, api }) => dialMember(() => opened.forward(name, api)));
  const reached = {
    name: cluster.name,
    client: {
      ...client,
      settings: (addresses: readonly string[]) => adoptedSettings(service, cluster, addresses),
    },
    members,
    findLeader: () => leaderPosition(opened.look.driver, opened.connection.nodes),
    secrets: new Map<string, string>(),
    shell: account.typed.other('connect', '-- "$SHELL"'),
  };
  return await withTunnel(reached, { ...request, say: account.say, stop: account.interrupts.first });
}
