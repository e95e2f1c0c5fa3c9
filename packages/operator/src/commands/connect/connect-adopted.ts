import { type ClientSettings, CommandFailed, requireCapability } from '@moult/service';
import { withTunnel, type ConnectRequest } from './with-tunnel.js';
import { dialMember, findLeaderPosition } from '../../account/tunnel/dial-member.js';
import { openAdopted } from '../../adopted/open-adopted.js';
import type { AdoptedCluster } from '../../adopted/cluster/record.js';
import { type AdoptableService, loadAdoptableService } from '../../adopted/cluster/services.js';
import type { OpenAdopted } from '../command.js';

/**
 * Returns the environment variables that point the service's CLI at the local tunnels. The shell's variables for certificates and
 * credentials are left unchanged. Pure.
 * @throws {CommandFailed} (1) if the service definition does not name these variables.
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
      `connect is not supported for ${name}: its service definition has no "adoption.clientVariables". Add it, or open an SSH tunnel yourself.`,
    );
  const urls = addresses.map((address) => `${first.api.scheme}://${address}`);
  return { variables: adoption.clientVariables(urls, first.api), files: {} };
}

/** Opens tunnels to an adopted cluster for clients on this machine, until the given program exits or the user interrupts. */
export async function runAdopted(
  { account, cluster }: OpenAdopted,
  request: ConnectRequest,
): Promise<number> {
  const service = await loadAdoptableService(account.services, cluster.service);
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
    findLeader: () => findLeaderPosition(opened.observationPorts.driver, opened.connection.nodes),
    secrets: new Map<string, string>(),
    shell: account.hints.other('connect', '-- "$SHELL"').text,
  };
  const { environment, say, interrupts } = account;
  return await withTunnel(reached, { ...request, environment, say, stop: interrupts.first });
}
