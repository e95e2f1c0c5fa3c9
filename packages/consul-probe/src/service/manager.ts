import type { AccessContext } from '@moult/service';
import { openConsulTransport } from '../access/consul-api.js';
import { readAccessMode, serverSecretNames } from '../access/secrets.js';
import type { Caller } from '../client/ask.js';

/** The deadline of a request (ms). It exceeds the 7 s for which Consul waits for a leader. */
export const requestMs = 10_000;

/**
 * A caller with the initial management token, or with none if ACLs are off. It is the only token that works in an empty cluster and right
 * after a snapshot is loaded, because the leader creates it again.
 */
export async function openManager(
  { reach, secrets, operators }: Pick<AccessContext, 'operators' | 'reach' | 'secrets'>,
  node: string = reach.nodes[0] ?? '',
): Promise<Caller> {
  const { first } = serverSecretNames;
  const hasTokens = (await readAccessMode(secrets, operators)) !== 'off';
  const token = hasTokens ? ((await secrets.read([first])).get(first) ?? null) : null;
  return { transport: await openConsulTransport(reach, node), token, deadlineMs: requestMs };
}
