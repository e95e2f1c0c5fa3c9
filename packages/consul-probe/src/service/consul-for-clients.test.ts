import type { SecretStore, OperatorSecretsInput } from '@moult/service';
import { expect, test } from 'vitest';
import { now, Store } from '../test-support/certified-cluster.js';
import { description } from '../test-support/layout.js';
import { networkProvisioning } from './consul-for-clients.js';

/** Makes sure that a cluster which is to ask for tokens has its secrets. */
async function ensure(servers: Store, operators: Store, machines: 'none' | 'running'): Promise<void> {
  const part: OperatorSecretsInput = {
    operators: operators as unknown as SecretStore,
    access: 'tokens',
    machines,
  };
  await networkProvisioning.ensureSecrets(servers as unknown as SecretStore, description, now, part);
}

// Safety rule: a token that is made behind servers that run is known to none of them.
test('a lost token is made anew for servers to come, and never for those that run', async () => {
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

// Safety rule: the gossip key is restored first, so the cluster looks like one from before there were tokens.
test('where all secrets of servers are lost, none tells them to ask for no token', async () => {
  const [servers, operators] = [new Store(), new Store()];
  await ensure(servers, operators, 'none');
  expect(servers.get('acl-mode')).toBe('deny');
  await servers.delete(await servers.list());
  await servers.ensure('gossip-key', () => 'b2xk');
  await expect(ensure(servers, operators, 'running')).rejects.toThrow('acl-mode, rpc-tls');
  expect(await servers.list()).toEqual(['gossip-key']);
});
