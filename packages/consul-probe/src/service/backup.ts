import { snapshotInMemory } from '@moult/member-probe';
import type { BackupStores, BackupSupport, RestoreContext } from '@moult/service';
import { z } from 'zod';
import { consulMember, consulTransport } from '../access/consul-api.js';
import { agentRules, moultRules, operatorRules, policyNames } from '../access/policies.js';
import { operatorSecretNames, readAccessMode, serverSecretNames } from '../access/secrets.js';
import { consulAcl } from '../client/acl.js';
import { ask, askFor, type Caller } from '../client/ask.js';
import { inspectSnapshot } from '../snapshot/inspect.js';

const { first, agent } = serverSecretNames;
const { moult, operator } = operatorSecretNames;

/** Deadlines (ms) of uploading a snapshot over a slow tunnel, and of any other request. */
const [loadMs, requestMs] = [300_000, 10_000];

const selfSchema = z.object({ Config: z.object({ NodeID: z.string() }) });
const catalogSchema = z.array(z.object({ ID: z.string(), Node: z.string() }));

const isApplication = (name: string): boolean => name.startsWith(operatorSecretNames.application(''));

/** Backups of Consul. A restore loads the snapshot through the leader. */
export const consulBackup: BackupSupport = {
  method: 'snapshot',
  // The snapshot holds the CA for agents, whose name constraints protect only the servers of its own datacenter.
  environments: 'same',
  save: async (connection, node) => {
    const member = await consulMember(connection, node);
    return snapshotInMemory(
      (sink) => member.receiveSnapshot(sink),
      (file) => inspectSnapshot(file.bytes()),
    );
  },
  requiresLogin: async ({ secrets, operators }) => (await readAccessMode(secrets, operators)) !== 'off',
  secrets: async (stores) => {
    const { operators } = stores;
    const applications = await operators.read((await operators.list()).filter(isApplication));
    return new Map([...(await ownTokens(stores)), ...applications]);
  },
  loader: {
    kind: 'online',
    load: async (context) => {
      const request = { method: 'PUT', path: '/v1/snapshot', body: context.snapshot } as const;
      await ask(await manager(context), { ...request, deadlineMs: loadMs });
    },
  },
  repairLogins: async (context) => {
    const { operators, saved } = context;
    for (const [name, record] of saved) if (isApplication(name)) await operators.ensure(name, () => record);
    await replaceTokens(context);
    await deregisterOldServers(context);
  },
};

/** The cluster's own tokens by secret name. Empty if ACLs are off. */
async function ownTokens({ secrets, operators }: BackupStores): Promise<ReadonlyMap<string, string>> {
  if ((await readAccessMode(secrets, operators)) === 'off') return new Map();
  const present = await operators.list();
  const own = await operators.read([moult, operator].filter((name) => present.includes(name)));
  return new Map([...(await secrets.read([first, agent])), ...own]);
}

/** A caller with the initial management token, which the leader creates again after it has loaded a snapshot. */
async function manager(context: RestoreContext, node = context.reach.nodes[0] ?? ''): Promise<Caller> {
  const token = (await ownTokens(context)).get(first) ?? null;
  return { transport: await consulTransport(context.reach, node), token, deadlineMs: requestMs };
}

/** Creates the cluster's stored tokens in the restored data, and revokes the ones that they replace. Applications keep theirs. */
async function replaceTokens(context: RestoreContext): Promise<void> {
  const { transport, token } = await manager(context);
  if (token === null) return;
  const acl = consulAcl(transport, { token });
  const stored = await ownTokens(context);
  for (const [name, policy, rules] of [
    [agent, policyNames.agents, agentRules(context.reach.nodes)],
    [moult, policyNames.moult, moultRules],
    [operator, policyNames.operator, operatorRules],
  ] as const) {
    await acl.setPolicy({ name: policy, rules });
    const secret = stored.get(name);
    if (secret !== undefined) await acl.makeToken({ policy, secret });
  }
  for (const [name, secret] of context.saved) {
    if (isApplication(name) || stored.get(name) === secret) continue;
    const accessor = await consulAcl(transport, { token: secret }).ownAccessor();
    if (accessor !== null) await acl.deleteToken(accessor);
  }
}

/** A server cannot register while the catalog has its name with the node ID of another cluster's server. */
async function deregisterOldServers(context: RestoreContext): Promise<void> {
  for (const node of context.reach.nodes) {
    const caller = await manager(context, node);
    const self = await askFor(caller, { method: 'GET', path: '/v1/agent/self' }, selfSchema);
    const catalog = await askFor(caller, { method: 'GET', path: '/v1/catalog/nodes' }, catalogSchema);
    if (catalog.some(({ ID, Node }) => Node === node && ID !== self.Config.NodeID))
      await ask(caller, {
        method: 'PUT',
        path: '/v1/catalog/deregister',
        body: JSON.stringify({ Node: node }),
      });
  }
}
