import { snapshotInMemory } from '@moult/member-probe';
import type { BackupStores, BackupSupport, RestoreContext } from '@moult/service';
import { z } from 'zod';
import { consulMember, consulTransport } from '../access/consul-api.js';
import { agentRules, moultRules, operatorRules, policyNames } from '../access/policies.js';
import { operatorSecretNames, readAccessMode, serverSecretNames } from '../access/secrets.js';
import { consulAcl } from '../client/acl.js';
import { ask, askFor, type Caller } from '../client/ask.js';
import { consulClient, type ConsulClient } from '../client/client.js';
import { inspectSnapshot } from '../snapshot/inspect.js';
import { readCa, replaceCa } from '../snapshot/replace-ca.js';
import { versionPath } from '../version/version-path.js';
import { fromVolume, readPosition } from './recovery.js';

const { first, agent } = serverSecretNames;
const { moult, operator } = operatorSecretNames;

/** Deadlines (ms) of a snapshot's upload without progress, which includes loading it, and of any other request. */
const [loadMs, requestMs] = [300_000, 10_000];

const selfSchema = z.object({ Config: z.object({ NodeID: z.string() }) });
const catalogSchema = z.array(z.object({ ID: z.string(), Node: z.string() }));

const isApplication = (name: string): boolean => name.startsWith(operatorSecretNames.application(''));

/** Backups of Consul. A restore loads the snapshot through the leader. */
export const consulBackup: BackupSupport = {
  method: 'snapshot',
  // An upgraded server starts from the old version's Raft snapshot, which holds the same records as a backup.
  opensOlder: ({ serviceVersion }, version) => versionPath(serviceVersion, version).kind === 'allowed',
  save: async (connection, node) => takeSnapshot(await consulMember(connection, node)),
  requiresLogin: async ({ secrets, operators }) => (await readAccessMode(secrets, operators)) !== 'off',
  secrets: async (stores) => {
    const { operators } = stores;
    const applications = await operators.read((await operators.list()).filter(isApplication));
    return new Map([...(await ownTokens(stores)), ...applications]);
  },
  issuedSecrets: [moult, operator],
  loader: { kind: 'online', load },
  readPosition,
  fromVolume,
  repairLogins: async (context) => {
    await replaceTokens(context);
    await deregisterOldServers(context);
  },
};

function takeSnapshot(member: ConsulClient): Promise<Uint8Array> {
  return snapshotInMemory(
    (sink) => member.receiveSnapshot(sink),
    (file) => inspectSnapshot(file.bytes()),
  );
}

/**
 * Loads a snapshot into the cluster, but keeps the cluster's own CA for agents. Safety rule: the backup's CA may still be in use in its
 * original cluster, and its name constraints protect only that datacenter's servers. Rotating it after the load is not enough, because
 * servers trust a retired root for six more days. Revoked tokens are left out, so that they never work again, even briefly.
 */
async function load(context: RestoreContext): Promise<void> {
  const caller = await manager(context);
  const { transport, token } = caller;
  const ca = await readCa(await takeSnapshot(consulClient(transport, token === null ? {} : { token })));
  const body = await replaceCa(context.snapshot, ca, context.revokedLogins);
  await ask(caller, { method: 'PUT', path: '/v1/snapshot', body, isUpload: true, deadlineMs: loadMs });
}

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

/**
 * After a restore, creates this cluster's own ACL tokens in Consul and revokes their counterparts from the backup. Applications keep their
 * tokens.
 */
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

/**
 * Removes another cluster's servers from the restored catalog. A server cannot register while the catalog has its name with another node ID,
 * and Consul would list the others as healthy until its next reconciliation.
 */
async function deregisterOldServers(context: RestoreContext): Promise<void> {
  const own = new Set<string>();
  for (const node of context.reach.nodes) {
    const self = await askFor(
      await manager(context, node),
      { method: 'GET', path: '/v1/agent/self' },
      selfSchema,
    );
    own.add(self.Config.NodeID);
  }
  const caller = await manager(context);
  const servers = await askFor(caller, { method: 'GET', path: '/v1/catalog/service/consul' }, catalogSchema);
  for (const { Node } of servers.filter(({ ID }) => !own.has(ID)))
    await ask(caller, { method: 'PUT', path: '/v1/catalog/deregister', body: JSON.stringify({ Node }) });
}
