import { MemberSilent } from '@moult/member-probe';
import { runOnNode } from '@moult/member-probe/internal';
import { deleteOtherNodeSecrets } from '@moult/member-probe/internal/certificates';
import type { ClusterConnection, RebuildContext, Resize } from '@moult/service';
import { readOperatorToken, connectToConsul, openConsulTransport } from '../access/consul-api.js';
import { agentRules, policyNames } from '../access/policies.js';
import { operatorSecretNames, readAuthorities, serverSecretNames, signingOf } from '../access/secrets.js';
import { consulAcl } from '../client/acl.js';
import { ask } from '../client/ask.js';
import { consulRebuild } from './rebuild.js';
import { certificatesFrom } from './server-certificates.js';

const { authority, management } = operatorSecretNames;

/** The deadline of a script or a leave (ms). By then a server has left gossip, and it drains its requests without the caller. */
const deadlineMs = 10_000;

/** A new server joins without a vote, and autopilot promotes it once it is stable. */
export const consulResize: Resize = {
  clients:
    'Running client agents learn the servers through gossip. Update retry_join, and other clients that list the servers’ addresses.',
  check: async ({ operators }, { nodes }, to) =>
    to <= nodes.length || (await operators.list()).includes(authority)
      ? []
      : [`New servers need certificates, and the key of the CA is missing: ${operators.path}/${authority}.`],
  fitSecrets: async ({ nodes, operators }, { layout, from, now }) => {
    const certificates = certificatesFrom(now, layout.environment);
    for (const node of layout.nodes.slice(from)) {
      const pair = await certificates.issue(signingOf(await readAuthorities(operators)), node);
      await nodes.replace(serverSecretNames.pair(node.name), pair);
    }
    await deleteOtherNodeSecrets(nodes, ['https'], layout.nodes);
  },
  files: consulRebuild,
  add: async (context) => {
    const { connection, node } = context;
    // The server of an earlier attempt had another node ID.
    await consulRebuild.remove(await chooseReachable(context));
    await authorizeServers(connection, [...connection.nodes, node.name]);
  },
  remove: async (given) => {
    const context = await chooseReachable(given);
    if (await isAlive(context)) await leave(context);
    // Safety rule: the leader adds every server that is alive in gossip to Raft again.
    if (await isAlive(context)) throw new Error(`${context.node.name} has not left gossip yet`);
    await consulRebuild.remove(context);
  },
  finish: async (connection, { nodes }) => {
    const names = nodes.map(({ name }) => name);
    await authorizeServers(connection, names);
    // The join timer queries EC2 for as long as it sees fewer servers than this.
    const script = `echo ${String(names.length)} >/run/consul/servers`;
    await Promise.all(names.map((name) => runOnNode(connection, name, script, deadlineMs)));
  },
};

/** Narrows the other members to one that responds and has a leader. */
async function chooseReachable({ connection, node }: RebuildContext): Promise<RebuildContext> {
  const replies = connection.nodes.map(async (name) => {
    if ((await (await connectToConsul(connection, name)).statusLeader()) === null)
      throw new Error('no leader');
    return { connection: { ...connection, nodes: [name] }, node };
  });
  return Promise.any(replies).catch(() => Promise.reject(new Error('no other server reports a leader')));
}

async function isAlive({ connection, node }: RebuildContext): Promise<boolean> {
  const members = await (await connectToConsul(connection, connection.nodes[0] ?? '')).agentMembers();
  return members.some(({ name, status }) => name === node.name && status === 'alive');
}

/** Makes a server leave gracefully and exit. Moult's own token lacks `agent:write`. */
async function leave({ connection, node }: RebuildContext): Promise<void> {
  const token = (await connection.operatorOnly?.())?.get(management) ?? null;
  const caller = { transport: await openConsulTransport(connection, node.name), token, deadlineMs };
  await ask(caller, { method: 'PUT', path: '/v1/agent/leave' }).catch((error: unknown) => {
    if (!(error instanceof MemberSilent)) throw error;
  });
}

/** Updates the policy of the servers' agent token, which names each server. */
async function authorizeServers(connection: ClusterConnection, servers: readonly string[]): Promise<void> {
  const acl = consulAcl(
    await openConsulTransport(connection, servers[0] ?? ''),
    await readOperatorToken(connection),
  );
  if (await acl.isOn()) await acl.setPolicy({ name: policyNames.agents, rules: agentRules(servers) });
}
