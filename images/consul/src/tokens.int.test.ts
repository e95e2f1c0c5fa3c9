import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { bake, startTestbed, type Testbed } from '@moult/guest-files/internal/testbed';
import type { TestNode } from '@moult/guest-files/internal/node';
import { loadDefinition } from '@moult/image-builder';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { newAuthority } from './testing/certificates.js';
import { createCluster, eventually, type TestCluster } from './testing/cluster.js';

const environment = 'test-tokens';
const agentToken = randomUUID();
const firstToken = randomUUID();

let testbed: Testbed;
let cluster: TestCluster;

const server = (): TestNode => {
  const [node] = cluster.servers;
  if (node === undefined) throw new Error('there is no server');
  return node;
};

/** Runs a Consul command with the initial management token. */
const withToken = (command: string): Promise<string> =>
  server().root(`export CONSUL_HTTP_TOKEN=${firstToken}\n${command}`);

beforeAll(async () => {
  testbed = await startTestbed({ images: 'kept' });
  const { imageId } = await bake(testbed, await loadDefinition(join(import.meta.dirname, '../v3')));
  const authority = newAuthority('the cluster');
  const { key, certificate } = authority.issue(`server.${environment}.consul`);
  const pairs = [1, 2, 3].map((number) => [`https-consul-${number}`, `${key}${certificate}`] as const);
  cluster = await createCluster(testbed, imageId, {
    environment,
    firstAddress: 80,
    secrets: {
      'https-ca': authority.certificate,
      ...Object.fromEntries(pairs),
      'acl-mode': 'deny',
      'rpc-tls': 'require',
      'agent-token': agentToken,
      'first-token': firstToken,
    },
  });
});

afterAll(async () => {
  await testbed[Symbol.asyncDispose]();
});

test('servers join each other before a leader exists to resolve tokens', async () => {
  const peers = () => withToken('consul operator raft list-peers 2>&1 || :');
  await eventually('three voters', peers, (said) => said.match(/ true /g)?.length === 3);
});

test('the agents register themselves with their own token and log no ACL errors', async () => {
  // Consul before 1.11 starts with legacy ACLs, and switches a moment after the election.
  const policies = () => withToken('consul acl policy list 2>&1 || :');
  await eventually('the built-in policy', policies, (said) => said.includes('global-management'));
  await withToken(`consul acl policy create -name agents -rules - >/dev/null <<'END'
node_prefix "" { policy = "write" }
service_prefix "" { policy = "read" }
END
consul acl token create -policy-name agents -secret ${agentToken} >/dev/null`);
  const { servers } = cluster;
  const last = 'journalctl -u consul -o cat --since=-15s | grep -E "ACL not found|blocked by ACLs" || :';
  // Check the last 15 s of each server's log for ACL errors, because agents send coordinate updates at intervals of 15 s or more.
  for (const node of servers)
    await eventually(
      'no complaint',
      () => node.root(last),
      (said) => said === '',
    );
  expect(await withToken('consul catalog nodes')).toContain('consul-3');
});

// Since 1.17, Consul can answer DNS queries with a dedicated token. Debian's Consul is older.
test('without a token, an older Consul resolves no names and its API lists nothing', async () => {
  expect(await server().root('getent ahostsv4 consul.service.consul || :')).toBe('');
  expect(await server().root('curl -s http://127.0.0.1:8500/v1/catalog/nodes')).toBe('[]');
  const found = await withToken(
    'curl -s -H "X-Consul-Token: $CONSUL_HTTP_TOKEN" http://127.0.0.1:8500/v1/catalog/service/consul',
  );
  for (const address of cluster.addresses) expect(found).toContain(address);
});
