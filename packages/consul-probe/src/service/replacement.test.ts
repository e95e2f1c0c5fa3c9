import { once } from 'node:events';
import { createServer, type ServerResponse } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { consulReplacement } from './replacement.js';

const gossipStates = { alive: 1, leaving: 2, left: 3, failed: 4 };

/** The server `kv-1`, which stays, and `kv-4`, behind one HTTP server on loopback. */
class FakeServers implements AsyncDisposable {
  version = '1.16.2';
  leader = '10.0.0.1:8300';
  autopilot: object = { DisableUpgradeMigration: false, RedundancyZoneTag: '' };
  peers = ['10.0.0.1', '10.0.0.4', '10.0.0.40'];
  status: keyof typeof gossipStates = 'alive';
  /** By default a leave never responds, like a server that is draining. */
  leave: (response: ServerResponse) => void = () => void (this.status = 'left');
  readonly changes: string[] = [];
  readonly running = { node: 'kv-4', stop: () => Promise.resolve(void this.changes.push('stop')) };
  readonly #server = createServer(({ method, url = '' }, response) => {
    if (method !== 'GET') this.changes.push(url);
    if (url === '/v1/agent/leave') this.leave(response);
    else response.writeHead(url.startsWith('/v1/acl/') ? 401 : 200).end(JSON.stringify(this.#answer(url)));
  });

  async connect(): Promise<ClusterConnection> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    const { port } = this.#server.address() as AddressInfo;
    const dial = () => Promise.resolve(connect(port, '127.0.0.1'));
    return {
      nodes: ['kv-1'],
      now: Date.now,
      forward: () => Promise.resolve(dial),
      secrets: () => Promise.resolve(new Map()),
      adopted: {
        addresses: new Map([['kv-1', '10.0.0.1']]),
        endpoint: () => Promise.resolve({ address: { scheme: 'http', host: '127.0.0.1', port }, dial }),
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), 'close');
  }

  #answer(url: string): unknown {
    const server = { Tags: { role: 'consul' } };
    const peer = { Node: 'earlier', Leader: false, Voter: true };
    return {
      '/v1/status/leader': this.leader,
      '/v1/agent/self': {
        Config: { Datacenter: 'dc1', NodeName: 'kv-1', NodeID: '1', Server: false, Version: this.version },
        Stats: {},
      },
      '/v1/agent/members': [
        { ...server, Name: 'kv-4', Addr: '10.0.0.4', Status: gossipStates[this.status] },
        { ...server, Name: 'kv-40', Addr: '10.0.0.40', Status: gossipStates.failed },
        { Name: 'web', Addr: '10.0.0.4', Status: gossipStates.failed, Tags: { role: 'node' } },
      ],
      '/v1/operator/autopilot/configuration': { CleanupDeadServers: true, ModifyIndex: 4, ...this.autopilot },
      '/v1/operator/raft/configuration': {
        Servers: this.peers.map((address) => ({ ...peer, ID: address, Address: `${address}:8300` })),
      },
    }[url];
  }
}

const address = '10.0.0.4';
const forceLeave = '/v1/agent/force-leave/kv-4';
const prune = `${forceLeave}?prune`;
const cleanUp = ['/v1/operator/raft/peer?id=10.0.0.4', '/v1/catalog/deregister'];

test('a server that has left is stopped before it exits, and its leave is not forced', async () => {
  await using servers = new FakeServers();
  await consulReplacement.removePeer({
    connection: await servers.connect(),
    address,
    running: servers.running,
  });
  expect(servers.changes).toEqual(['/v1/agent/leave', 'stop', ...cleanUp, prune]);
}, 8_000);

test('a server that refuses to leave is stopped and forced out', async () => {
  await using servers = new FakeServers();
  servers.leave = (response) => void response.writeHead(403).end('ACL not found');
  await consulReplacement.removePeer({
    connection: await servers.connect(),
    address,
    running: servers.running,
  });
  expect(servers.changes).toEqual(['/v1/agent/leave', 'stop', forceLeave, ...cleanUp]);
});

test('a terminated server is removed by its address, and no agent at another address or of another role is', async () => {
  await using servers = new FakeServers();
  servers.status = 'failed';
  const connection = await servers.connect();
  await consulReplacement.removePeer({ connection, address: '10.0.0.5' });
  expect(servers.changes).toEqual([]);
  await consulReplacement.removePeer({ connection, address });
  expect(servers.changes).toEqual([forceLeave, ...cleanUp, prune]);
});

test('a server is erased from gossip once it is declared dead, and not before', async () => {
  await using servers = new FakeServers();
  servers.status = 'leaving';
  const removing = consulReplacement.removePeer({ connection: await servers.connect(), address });
  await expect.poll(() => servers.changes).toEqual(cleanUp);
  expect(await Promise.race([removing, sleep(600, 'waiting')])).toBe('waiting');
  servers.status = 'left';
  await removing;
  expect(servers.changes).toEqual([...cleanUp, prune]);
});

test('a server that keeps running does not block its removal by address', async () => {
  await using servers = new FakeServers();
  await consulReplacement.removePeer({ connection: await servers.connect(), address });
  expect(servers.changes).toEqual([forceLeave, ...cleanUp]);
});

test('no server is stopped while the others have no leader', async () => {
  await using servers = new FakeServers();
  servers.leader = '';
  const removal = { connection: await servers.connect(), address, running: servers.running };
  await expect(consulReplacement.removePeer(removal)).rejects.toThrow('no other server reports a leader');
  expect(servers.changes).toEqual([]);
});

test('upgrade migration and redundancy zones block a replacement, in the Enterprise edition only', async () => {
  await using servers = new FakeServers();
  const connection = await servers.connect();
  servers.autopilot = { DisableUpgradeMigration: false, RedundancyZoneTag: 'zone' };
  expect(await consulReplacement.findBlockers(connection)).toEqual([]);
  servers.version = '1.16.2+ent';
  expect(await consulReplacement.findBlockers(connection)).toEqual([
    expect.stringContaining('upgrade migration'),
    expect.stringContaining('redundancy zones'),
  ]);
  servers.autopilot = { DisableUpgradeMigration: true, RedundancyZoneTag: '' };
  expect(await consulReplacement.findBlockers(connection)).toEqual([]);
});

test("a server that advertises another address than its instance's blocks a replacement", async () => {
  await using servers = new FakeServers();
  servers.peers = ['10.0.0.10'];
  expect(await consulReplacement.findBlockers(await servers.connect())).toEqual([
    expect.stringContaining('kv-1 is not a Raft peer'),
  ]);
});
