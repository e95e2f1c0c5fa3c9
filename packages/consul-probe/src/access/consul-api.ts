import { httpTransport } from '@moult/member-probe';
import type { Transport } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { consulClient, type ConsulClient } from '../client/client.js';
import { consulAccess } from './consul-access.js';

/** The port of the HTTP API on a server's loopback interface. */
export const apiPort = 8500;

const api = { scheme: 'http', host: '127.0.0.1', port: apiPort } as const;

const { moult, management, operator } = consulAccess.secretNames.operators;

/**
 * The names of the secrets that may hold the token for Moult's requests: Moult's own token, and the initial management token as a fallback
 * until that exists.
 */
const ownTokens: readonly string[] = [moult, management];

/** Secret names of Moult's tokens and of the token for human operators. */
export const operatorTokens: readonly string[] = [...ownTokens, operator];

/** A transport to the API of a node's member. */
export async function openConsulTransport(reach: ClusterConnection, node: string): Promise<Transport> {
  if (reach.adopted !== undefined) {
    const { address, ...options } = await reach.adopted.endpoint(node);
    return httpTransport(address, { ...options, label: node });
  }
  const dial = await reach.forward(node, api.port);
  return httpTransport(api, { label: node, dial });
}

/** A client of a node's member, with `token`, or else with Moult's token if servers require one. */
export async function connectToConsul(
  reach: ClusterConnection,
  node: string,
  token?: string | null,
): Promise<ConsulClient> {
  return consulClient(
    await openConsulTransport(reach, node),
    token == null ? await readOperatorToken(reach) : { token },
  );
}

/** The token for human operators; undefined if servers require no token. */
export function tokenOfPeople(secrets: ReadonlyMap<string, string>): string | undefined {
  return secrets.get(operator) ?? secrets.get(management);
}

/** The token for Moult's requests, if there is one. */
export async function readOperatorToken(reach: ClusterConnection): Promise<{ readonly token?: string }> {
  const known = await reach.operatorOnly?.();
  const token =
    reach.adopted?.login?.secret.trim() ??
    ownTokens.map((name) => known?.get(name)).find((one) => one !== undefined);
  return token === undefined ? {} : { token };
}
