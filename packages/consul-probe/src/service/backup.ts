import type { BackupStores, BackupSupport, RestoreContext } from '@moult/service';
import { z } from 'zod';
import { readOperatorToken, openConsulTransport } from '../access/consul-api.js';
import { agentRules, moultRules, operatorRules, policyNames } from '../access/policies.js';
import { operatorSecretNames, readAccessMode, serverSecretNames } from '../access/secrets.js';
import { consulAcl } from '../client/acl.js';
import { ask, askFor } from '../client/ask.js';
import { versionPath } from '../version/version-path.js';
import { consulLoader, installRotationKeys, recordRunningCa, takeSnapshot } from './loader.js';
import { openManager, requestMs } from './manager.js';
import { fromVolume, readPosition } from './recovery.js';
import { endRestoredSessions } from './restored-sessions.js';

const { first, agent } = serverSecretNames;
const { moult, operator } = operatorSecretNames;

const selfSchema = z.object({ Config: z.object({ NodeID: z.string() }) });
const catalogSchema = z.array(z.object({ ID: z.string(), Node: z.string() }));

const isApplication = (name: string): boolean => name.startsWith(operatorSecretNames.application(''));

/** Backups of Consul. A restore loads the snapshot through the leader. */
export const consulBackup: BackupSupport = {
  method: 'snapshot',
  // An upgraded server starts from the old version's Raft snapshot, which holds the same records as a backup.
  opensOlder: ({ serviceVersion }, version) => versionPath(serviceVersion, version).kind === 'allowed',
  save: async (connection, node) => {
    const { token = null } = await readOperatorToken(connection);
    return takeSnapshot({
      transport: await openConsulTransport(connection, node),
      token,
      deadlineMs: requestMs,
    });
  },
  requiresLogin: async ({ secrets, operators }) => (await readAccessMode(secrets, operators)) !== 'off',
  secrets: async (stores) => {
    const { operators } = stores;
    const applications = await operators.read((await operators.list()).filter(isApplication));
    return new Map([...(await readOwnTokens(stores)), ...applications]);
  },
  issuedSecrets: [moult, operator],
  loader: consulLoader,
  releaseLocks: endRestoredSessions,
  afterRestore:
    'Restart the clients that watch keys or services. A blocking query can keep a discarded value until its wait ends.',
  readPosition,
  fromVolume,
  repairLogins: async (context) => {
    await replaceTokens(context);
    await deregisterOldServers(context);
    // Servers that have started from a volume have not been through the loader.
    await installRotationKeys(context);
    await recordRunningCa(context);
  },
};

/** The cluster's own tokens by secret name. Empty if ACLs are off. */
async function readOwnTokens({ secrets, operators }: BackupStores): Promise<ReadonlyMap<string, string>> {
  if ((await readAccessMode(secrets, operators)) === 'off') return new Map();
  const present = await operators.list();
  const own = await operators.read([moult, operator].filter((name) => present.includes(name)));
  return new Map([...(await secrets.read([first, agent])), ...own]);
}

/**
 * After a restore, creates this cluster's own ACL tokens in Consul and revokes their counterparts from the backup. Applications keep their
 * tokens.
 */
async function replaceTokens(context: RestoreContext): Promise<void> {
  const { transport, token } = await openManager(context);
  if (token === null) return;
  const acl = consulAcl(transport, { token });
  const stored = await readOwnTokens(context);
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
      await openManager(context, node),
      { method: 'GET', path: '/v1/agent/self' },
      selfSchema,
    );
    own.add(self.Config.NodeID);
  }
  const caller = await openManager(context);
  const servers = await askFor(caller, { method: 'GET', path: '/v1/catalog/service/consul' }, catalogSchema);
  for (const { Node } of servers.filter(({ ID }) => !own.has(ID)))
    await ask(caller, { method: 'PUT', path: '/v1/catalog/deregister', body: JSON.stringify({ Node }) });
}
