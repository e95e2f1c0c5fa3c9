import type { AccessWanted, ClusterLayout } from '@moult/service';
import type { AgentInputs } from '../access/agent-configuration.js';
import { type ConsulApplication, parseApplication } from '../access/applications.js';

/** The server properties that determine an application's files. */
export interface ObservedServer {
  /** How agents connect to the server. */
  readonly called: Pick<AgentInputs, 'tls' | 'version'>;
  /** Whether the server issues agent certificates in exchange for tokens. If so, it also rejects requests without a token. */
  readonly certifies: boolean;
  readonly hasAcls: boolean;
}

/** The cluster that access is issued to. */
interface Facts {
  readonly nodes: ClusterLayout['nodes'];
  readonly server: ObservedServer;
  /** The applications that have access. */
  readonly all: readonly ConsulApplication[];
  readonly now: number;
}

const dayMs = 86_400_000;

/** The policy of `--monitoring`. `/v1/agent/metrics` needs this permission. */
export const monitoringPolicy = 'agent_prefix "" { policy = "read" }';

/** The most bytes of a policy as a JSON string. With the rest of its record, it must fit into an SSM parameter of 4 KiB. */
const maxPolicyBytes = 3_500;

/**
 * Builds an application's record, or says why it gets no access. A known application keeps the shape of its tokens, and its rules unless
 * others are given. If servers issue agent certificates, it needs only tokens, which do not expire. Pure.
 */
export function decideApplication(given: AccessWanted, facts: Facts): ConsulApplication | string {
  const wanted = given.monitoring === true ? { ...given, policy: monitoringPolicy } : given;
  const { name, days, daysSaid, lostGrant } = wanted;
  const { server, all, now } = facts;
  const known =
    all.find((one) => one.name === name) ??
    (lostGrant === undefined ? undefined : parseApplication(name, lostGrant));
  const obstacle = findNameConflict(name, facts) ?? findPolicyObstacle(wanted, known, server);
  if (obstacle !== null) return obstacle;
  if (server.certifies && daysSaid === true)
    return 'A Consul token does not expire: omit --days, and revoke it with access end.';
  return {
    name,
    ...chooseRules(wanted, known),
    ends: server.certifies ? null : new Date(now + days * dayMs).toISOString(),
    ...(server.called.tls !== 'off' && { agent: 'certified' }),
    ...(hasAgentToken(known) && { agentToken: 'separate' }),
  };
}

function hasAgentToken(known: ConsulApplication | undefined): boolean {
  return known === undefined || known.agentToken !== undefined;
}

function chooseRules(
  { name, prefix, policy }: AccessWanted,
  known: ConsulApplication | undefined,
): Pick<ConsulApplication, 'policy' | 'prefix'> {
  if (prefix !== null) return { prefix };
  const rules = policy ?? known?.policy;
  return { prefix: known?.prefix ?? `${name}/`, ...(rules !== undefined && { policy: rules }) };
}

/** Consul's ACL rules match name prefixes. */
function findNameConflict(wanted: string, { nodes, all }: Facts): string | null {
  if (nodes.some(({ name }) => name.startsWith(wanted)))
    return 'A server’s name begins with this name, so the application could impersonate it: choose another one.';
  const near = all.find(
    ({ name }) => name !== wanted && (name.startsWith(wanted) || wanted.startsWith(name)),
  );
  return near === undefined
    ? null
    : `${near.name} has access already, and one of them could change services and locks of the other: choose a name with a different prefix.`;
}

function findPolicyObstacle(
  { name, policy, monitoring }: AccessWanted,
  known: ConsulApplication | undefined,
  { hasAcls }: ObservedServer,
): string | null {
  if (policy === undefined) return null;
  if (!hasAcls) return 'This cluster has no ACLs, so it cannot enforce a policy.';
  if (Buffer.byteLength(JSON.stringify(policy)) > maxPolicyBytes)
    return `The policy is longer than ${String(maxPolicyBytes)} bytes, counting quotes and line breaks twice. Remove its comments.`;
  if (monitoring === true && known !== undefined && known.policy !== monitoringPolicy)
    return `${name} has other permissions, which all its tokens would lose. Issue the monitoring token under a new name.`;
  // Safety rule: new rules apply to all tokens of the application at once, and might not let its running agents register.
  return hasAgentToken(known)
    ? null
    : `The agents of ${name} use its token, and another policy could cut them off. Issue the policy under a new name.`;
}
