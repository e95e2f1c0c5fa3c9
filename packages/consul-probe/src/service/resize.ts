import { runOnNode } from '@moult/member-probe/internal';
import { deleteOtherNodeSecrets } from '@moult/member-probe/internal/certificates';
import type { ClusterConnection, Resize } from '@moult/service';
import { readOperatorToken, openConsulTransport } from '../access/consul-api.js';
import { agentRules, policyNames } from '../access/policies.js';
import { operatorSecretNames, readAuthorities, serverSecretNames, signingOf } from '../access/secrets.js';
import { consulAcl } from '../client/acl.js';
import { consulRebuild } from './rebuild.js';
import { chooseReachable, isAlive, requestLeave } from './remove-server.js';
import { certificatesFrom } from './server-certificates.js';

const { authority } = operatorSecretNames;

/** The deadline of a script (ms). */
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
  add: async ({ connection, node }) => {
    // The server of an earlier attempt had another node ID.
    await consulRebuild.remove({ connection: await chooseReachable(connection), node });
    await authorizeServers(connection, [...connection.nodes, node.name]);
  },
  remove: async ({ connection: all, node }) => {
    const connection = await chooseReachable(all);
    if (await isAlive(connection, node.serviceAddress)) await requestLeave(connection, node.name);
    // Safety rule: the leader adds every server that is alive in gossip to Raft again.
    if (await isAlive(connection, node.serviceAddress))
      throw new Error(`${node.name} has not left gossip yet`);
    await consulRebuild.remove({ connection, node });
  },
  finish: async (connection, { nodes }) => {
    const names = nodes.map(({ name }) => name);
    await authorizeServers(connection, names);
    // The join timer queries EC2 for as long as it sees fewer servers than this.
    const script = `echo ${String(names.length)} >/run/consul/servers`;
    await Promise.all(names.map((name) => runOnNode(connection, name, script, deadlineMs)));
  },
};

/** Updates the policy of the servers' agent token, which names each server. */
async function authorizeServers(connection: ClusterConnection, servers: readonly string[]): Promise<void> {
  const acl = consulAcl(
    await openConsulTransport(connection, servers[0] ?? ''),
    await readOperatorToken(connection),
  );
  if (await acl.isOn()) await acl.setPolicy({ name: policyNames.agents, rules: agentRules(servers) });
}
