/** The names of Moult's ACL policies. A token's description is the name of its policy. */
export const policyNames = {
  /** Consul's built-in policy with full access. */
  management: 'global-management',
  /** The policy of the servers' own agents. */
  agents: 'moult-agents',
  /** The policy for Moult's queries, snapshots and changes during an upgrade. */
  moult: 'moult',
  /** The read-only policy for operators. */
  operator: 'moult-operator',
  application: (name: string): string => `application-${name}`,
  /** The policy of an application's client agents. */
  applicationAgent: (name: string): string => `moult-agent-${name}`,
} as const;

const quoted = (text: string): string => JSON.stringify(text);

const rule = (resource: string, name: string, policy: 'read' | 'write'): string =>
  `${resource} ${quoted(name)} { policy = "${policy}" }`;

/** ACL rules that let the servers' agents register themselves and join other servers. Pure. */
export function agentRules(servers: readonly string[]): string {
  return [
    ...servers.flatMap((name) => [rule('node', name, 'write'), rule('agent', name, 'write')]),
    rule('node_prefix', '', 'read'),
    rule('service_prefix', '', 'read'),
  ].join('\n');
}

/** The ACL rules of Moult's token. Taking a snapshot requires `acl:write`, because it contains all tokens. */
export const moultRules: string = [
  'acl = "write"',
  'operator = "write"',
  'keyring = "write"',
  rule('agent_prefix', '', 'read'),
  rule('node_prefix', '', 'read'),
  rule('key_prefix', 'moult/', 'write'),
].join('\n');

/** The ACL rules for read-only access to everything. */
export const operatorRules: string = [
  'operator = "read"',
  ...['agent', 'event', 'key', 'node', 'query', 'service', 'session'].map((resource) =>
    rule(`${resource}_prefix`, '', 'read'),
  ),
].join('\n');

/** The ACL rules of an application: its key prefix, and agents, services and sessions whose names begin with its name. Pure. */
export function applicationRules({
  name,
  prefix,
}: {
  readonly name: string;
  readonly prefix: string;
}): string {
  return [
    rule('key_prefix', prefix, 'write'),
    ...['agent', 'node', 'service', 'session'].map((resource) => rule(`${resource}_prefix`, name, 'write')),
    rule('node_prefix', '', 'read'),
    rule('service_prefix', '', 'read'),
  ].join('\n');
}

/** The ACL rules of an application's client agents: they register their own nodes, and read the catalog to answer DNS queries. Pure. */
export function applicationAgentRules(name: string): string {
  return [
    rule('node_prefix', name, 'write'),
    rule('node_prefix', '', 'read'),
    rule('service_prefix', '', 'read'),
  ].join('\n');
}
