import type { SecretStore, OperatorSecretsInput } from '@moult/service';
import { expect, test } from 'vitest';
import { now, Store } from '../test-support/certified-cluster.js';
import { description } from '../test-support/layout.js';
import { networkProvisioning } from './consul-for-clients.js';

/** Ensures the secrets of a cluster with ACLs. */
async function ensure(servers: Store, operators: Store, machines: 'none' | 'running'): Promise<void> {
  const part: OperatorSecretsInput = {
    operators: operators as unknown as SecretStore,
    access: 'tokens',
    machines,
  };
  await networkProvisioning.ensureSecrets(servers as unknown as SecretStore, description, now, part);
}

// Safety rule: running servers would not know a regenerated token.
test('a lost token is regenerated only if no server is running', async () => {
  const [servers, operators] = [new Store(), new Store()];
  await ensure(servers, operators, 'none');
  const lost = servers.get('agent-token');
  await servers.delete(['agent-token']);
  await expect(ensure(servers, operators, 'running')).rejects.toThrow('agent-token are missing');
  expect(await servers.list()).not.toContain('agent-token');
  await ensure(servers, operators, 'none');
  expect(servers.get('agent-token')).toMatch(/^[\da-f-]{36}$/);
  expect(servers.get('agent-token')).not.toBe(lost);
});

// Safety rule: a cluster that has lost all its secrets gets its gossip key back first. It must not then be mistaken for an older cluster
// that never had ACLs.
test('losing all of the servers’ secrets does not disable ACLs', async () => {
  const [servers, operators] = [new Store(), new Store()];
  await ensure(servers, operators, 'none');
  expect(servers.get('acl-mode')).toBe('deny');
  await servers.delete(await servers.list());
  await servers.ensure('gossip-key', () => 'b2xk');
  await expect(ensure(servers, operators, 'running')).rejects.toThrow('acl-mode, rpc-tls');
  expect(await servers.list()).toEqual(['gossip-key']);
});

test('only a new cluster refuses registrations on its servers', async () => {
  const [servers, operators] = [new Store(), new Store()];
  await ensure(servers, operators, 'none');
  expect(servers.get('server-registration')).toBe('deny');
  await servers.delete(['server-registration']);
  await ensure(servers, operators, 'running');
  expect(await servers.list()).not.toContain('server-registration');
});
