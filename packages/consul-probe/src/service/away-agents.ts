import { quoteForShell } from '@moult/member-probe/internal';
import { formatNames } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type RotationContext } from '@moult/service';
import { readOperatorToken, connectToConsul, openConsulTransport } from '../access/consul-api.js';
import type { GossipMember } from '../client/agent.js';
import { ask } from '../client/ask.js';

/** The deadline of a request (ms). A server waits until the other agents have heard of the removal. */
const deadlineMs = 30_000;

/** Lists the members of the gossip pool, as the first server sees them. */
export async function listMembers({
  reach,
}: Pick<RotationContext, 'reach'>): Promise<readonly GossipMember[]> {
  return (await connectToConsul(reach, reach.nodes[0] ?? '')).agentMembers();
}

/** The client agents that have shut down in order. One that reboots looks the same as one that is gone for good. Pure. */
export function listLeftAgents(members: readonly GossipMember[]): readonly string[] {
  return members
    .filter(({ role, status }) => role === 'client' && (status === 'left' || status === 'leaving'))
    .map(({ name }) => name)
    .toSorted();
}

/**
 * Safety rule: the gossip key does not change while an agent is unreachable, because it may still be serving its application, and could not
 * rejoin. Only the operator can tell that it is gone. Pure.
 * @throws {CommandFailed} (4)
 */
export function refuseFailedAgents(
  members: readonly GossipMember[],
  { typed }: Pick<RotationContext, 'typed'>,
): void {
  const failed = members.filter(({ status }) => status === 'failed').map(({ name }) => name);
  if (failed.length === 0) return;
  const remove = `${typed?.again ?? 'renew-certificates'} --remove-agents ${quoteForShell(failed.join(','))}`;
  throw CommandFailed.of('agent-unreachable', 4, [
    `These agents do not answer, and would not receive the new gossip key: ${formatNames(failed)}. Restart them, and run the command again.`,
    `Only if their instances are gone, run: ${remove}`,
  ]);
}

/**
 * Removes dead agents from the gossip pool.
 * @throws {CommandFailed} (4) before any is removed, if one of them is running or is a node of the cluster.
 */
export async function removeAgents(names: readonly string[], context: RotationContext): Promise<void> {
  const { reach, say } = context;
  const members = await listMembers(context);
  const isAlive = (name: string): boolean =>
    members.some((one) => one.name === name && one.status === 'alive');
  const needed = names.filter((name) => isAlive(name) || reach.nodes.includes(name));
  if (needed.length > 0) {
    const because = `Only dead agents can be removed, and these are running or are servers: ${formatNames(needed)}.`;
    throw CommandFailed.of('invalid-input', 4, because);
  }
  const { token = null } = await readOperatorToken(reach);
  const caller = { transport: await openConsulTransport(reach, reach.nodes[0] ?? ''), token, deadlineMs };
  for (const name of names) {
    const isKnown = members.some((one) => one.name === name);
    if (isKnown)
      await ask(caller, { method: 'PUT', path: `/v1/agent/force-leave/${encodeURIComponent(name)}?prune` });
    say?.(isKnown ? `the agent ${name} is removed` : `the cluster has no agent ${name}`);
  }
}
