import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { adoptable } from '../../testing/adopted-account.js';
import type { MemberAccess } from './member-access.js';
import { connectionOf } from './member-reach.js';

/** Two members behind one loopback server, which records the path and token of each request and answers with `body`. */
async function members(login: MemberAccess['login'], body: unknown) {
  const requests: string[] = [];
  const server = createServer(({ url = '', headers }, response) => {
    requests.push(`${url} ${String(headers['x-consul-token'] ?? headers.authorization ?? 'anonymous')}`);
    response.end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const api = { scheme: 'http', host: '127.0.0.1', port: (server.address() as AddressInfo).port } as const;
  const connection = connectionOf({
    nodes: ['a', 'b'].map((name) => ({ name, api })),
    access: { tls: {}, ...(login === undefined ? {} : { login }) },
    now: () => 0,
    forward: (_, { port }) => Promise.resolve(() => Promise.resolve(connect({ host: '127.0.0.1', port }))),
  });
  return { connection, requests };
}

const header = { cluster_id: '1', member_id: '1', revision: '1', raft_term: '1' };

test('the clients of an adopted etcd cluster use the recorded port, and share one login', async () => {
  const { connection, requests } = await members({ user: 'root', secret: 'p' }, { header, token: 't-1' });
  for (const node of connection.nodes)
    await (await adoptable.etcd.keyValue?.(connection, node))?.write('k', 'v');
  expect(requests).toEqual(['/v3/auth/authenticate anonymous', '/v3/kv/put t-1', '/v3/kv/put t-1']);
});

test('without a login, an adopted etcd cluster is queried anonymously', async () => {
  const { connection, requests } = await members(undefined, { header });
  await (await adoptable.etcd.keyValue?.(connection, 'a'))?.write('k', 'v');
  expect(requests).toEqual(['/v3/kv/put anonymous']);
});

test('the clients of an adopted Consul cluster use the recorded port and the token of the operator', async () => {
  const { connection, requests } = await members({ secret: 't-1 ' }, true);
  await (await adoptable.consul.keyValue?.(connection, 'a'))?.write('k', 'v');
  expect(requests).toEqual(['/v1/kv/k t-1']);
});

// Safety rule: an election timeout must always be known, because the minimum bake time is derived from it.
test('an adopted Consul cluster has the default election timeout until its members report one', () => {
  const { traits } = adoptable.consul.rules({ members: [], guard: { kind: 'unread' }, unsafe: [] }, '1.15.0');
  expect(traits.electionTimeoutMs).toBe(5_000);
});
