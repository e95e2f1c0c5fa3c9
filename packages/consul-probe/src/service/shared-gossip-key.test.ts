import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { ClusterConnection } from '@moult/service';
import { keyInUse, sharedGossipKey } from './shared-gossip-key.js';

const ring = (keys: readonly string[], inUse?: readonly string[]) => ({
  name: 'LAN of prod',
  agents: 3,
  keys: new Map(keys.map((key) => [key, 3])),
  ...(inUse === undefined ? {} : { inUse }),
});

// Safety rule: an agent whose only key is not the primary one cannot decrypt any message.
test('of several gossip keys, only one that is primary on all agents is chosen', () => {
  expect(keyInUse([ring(['a']), ring(['a'])])).toEqual({ kind: 'told', value: 'a' });
  expect(keyInUse([ring(['a', 'b'], ['b']), ring(['a', 'b'], ['b'])])).toEqual({ kind: 'told', value: 'b' });
  for (const rings of [[ring(['a', 'b'])], [ring(['a', 'b'], ['a', 'b'])], [ring(['a']), ring(['b'])], []])
    expect(keyInUse(rings)).toMatchObject({ kind: 'not-told' });
});

/** Fake servers that respond with this status and see `alive` servers. The first one is down. */
async function reachOf(status: number, alive = 2): Promise<ClusterConnection> {
  const member = (at: number) => ({
    Name: `consul-${String(at)}`,
    Addr: `10.7.${String(at)}.16`,
    Status: at <= alive ? 1 : 4,
    Tags: { role: 'consul' },
  });
  const application = { ...member(0), Name: 'shop', Tags: { role: 'node' } };
  const answers: Readonly<Record<string, object>> = {
    '/v1/agent/members': [application, ...[1, 2, 3].map(member)],
    '/v1/operator/keyring': [{ WAN: false, Datacenter: 'prod', Keys: { b2xk: 3 }, NumNodes: 3 }],
  };
  const server: Server = createServer((request, response) => {
    const answer = answers[request.url ?? ''];
    const isLetIn = request.headers['x-consul-token'] === 'ours' && answer !== undefined;
    response.statusCode = isLetIn ? status : 403;
    response.end(response.statusCode === 200 ? JSON.stringify(answer) : 'no');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  return {
    nodes: ['consul-1', 'consul-2', 'consul-3'],
    secrets: () => Promise.resolve(new Map()),
    operatorOnly: () => Promise.resolve(new Map([['moult-token', 'ours']])),
    forward: (node) =>
      node === 'consul-1'
        ? Promise.reject(new Error('it is out'))
        : Promise.resolve(() => Promise.resolve(connect(port, '127.0.0.1'))),
    now: () => 0,
  };
}

test('any server can report the key; if none does, each one’s reason is given', async () => {
  expect(await sharedGossipKey.ask(await reachOf(200))).toEqual({ kind: 'told', value: 'b2xk' });
  expect(await sharedGossipKey.ask(await reachOf(500))).toEqual({
    kind: 'not-told',
    because: expect.stringMatching(/^consul-1: it is out; consul-2: .*500/) as string,
  });
});

// Safety rule: a server that started with a different key is isolated and would report the wrong key.
test('a server that does not see a majority is ignored', async () => {
  expect(await sharedGossipKey.ask(await reachOf(200, 1))).toEqual({
    kind: 'not-told',
    because: 'consul-1: it is out; consul-2: it sees 1 of 3 servers; consul-3: it sees 1 of 3 servers',
  });
});
