import { once } from 'node:events';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { json } from 'node:stream/consumers';
import type { ClusterConnection } from '@moult/service';
import { expect, onTestFinished, test } from 'vitest';
import { generateEtcdSecrets } from '../secrets/new-etcd-secrets.js';
import { clearAlarms } from './alarms.js';
import { etcdQuota } from './quota.js';

const mib = 2 ** 20;
const nodes = ['a', 'b', 'c'];
const secrets = await generateEtcdSecrets({
  nodes: nodes.map((name) => ({ name, serviceAddress: '127.0.0.1' })),
  validity: { notBefore: new Date(0), notAfter: new Date(Date.now() + 86_400_000) },
});
const quota = (size: number) => ({ 'quota-backend-bytes': size * mib });
const noSpace = { memberID: '2', alarm: 'NOSPACE' };

/** Three members, of which `a` leads. A restarted member has no leader in its first status. */
async function startCluster(dbMiB: number, quotaMiB: number, alarms: readonly (typeof noSpace)[] = []) {
  const state = { alarms, events: [] as string[], down: [] as string[] };
  const quotas = new Map(nodes.map((node) => [node, quotaMiB * mib]));
  const joining = new Set<string>();
  const respond = (node: string, path: string, body: Record<string, string>): unknown => {
    if (path === '/version') return { etcdserver: '3.5.30', etcdcluster: '3.5.0' };
    if (path.endsWith('/list')) return { members: nodes.map((name, at) => ({ ID: String(at + 1), name })) };
    if (body['action'] === 'DEACTIVATE')
      state.alarms = state.alarms.filter(({ memberID }) => memberID !== body['memberID']);
    if (path.endsWith('/alarm')) return { alarms: state.alarms };
    const leader = joining.delete(node) ? '0' : '1';
    if (leader === '1' && state.events.at(-1) === `restart ${node}`) state.events.push('rejoined');
    const header = { cluster_id: '9', member_id: String(nodes.indexOf(node) + 1) };
    const errors = state.alarms.map(({ memberID, alarm }) => `memberID:${memberID} alarm:${alarm} `);
    return { header, version: '3.5.30', leader, errors, dbSize: String(dbMiB * mib) };
  };
  const ports = new Map<string, number>();
  for (const node of nodes) {
    const cert = secrets.get(`server-${node}`);
    const server = createServer({ cert, key: cert }, (request, response) => {
      if (request.url === '/metrics')
        response.end(`etcd_server_quota_backend_bytes ${String(quotas.get(node))}\n`);
      else
        void json(request)
          .catch(() => ({}))
          .then((body) =>
            response.end(JSON.stringify(respond(node, request.url ?? '', body as Record<string, string>))),
          );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => server.close().closeAllConnections());
    ports.set(node, (server.address() as AddressInfo).port);
  }
  const connection: ClusterConnection = {
    nodes,
    now: Date.now,
    secrets: () => Promise.resolve(secrets),
    forward: (node) =>
      state.down.includes(node)
        ? Promise.reject(new Error('timeout'))
        : Promise.resolve(() => Promise.resolve(connect(ports.get(node) ?? 0, '127.0.0.1'))),
    run: (node, { text }) => {
      state.events.push(`restart ${node}`);
      quotas.set(node, Number(/ = (\d+)/.exec(text)?.[1]));
      joining.add(node);
      return Promise.resolve({ code: 0, stdout: '', stderr: '' });
    },
  };
  return { state, connection };
}

test.each([
  ['a quota below the database', 'refused', [25, 256], quota(16)],
  ['a removed quota whose default is too small', 'refused', [3000, 4096], {}],
  ['a lower quota with room', 'fits', [25, 256], quota(64)],
  ['an unchanged quota that is nearly reached', 'fits', [250, 256], quota(256)],
  ['a disabled quota', 'fits', [3000, 4096], quota(-1)],
] as const)('%s: %s', async (_, kind, [dbMiB, quotaMiB], settings) => {
  const { connection } = await startCluster(dbMiB, quotaMiB);
  expect(await etcdQuota.check(connection, settings)).toMatchObject({ kind });
});

test('a larger quota cures NOSPACE only if nothing else is wrong', async () => {
  const { connection, state } = await startCluster(16, 16, [noSpace]);
  const check = async (size: number) => (await etcdQuota.check(connection, quota(size))).kind;
  expect([await check(16), await check(256)]).toEqual(['refused', 'cures']);
  state.down = ['c'];
  expect(await check(256)).toBe('fits');
  state.down = nodes;
  expect(await check(256)).toBe('unknown');
  Object.assign(state, { down: [], alarms: [noSpace, { memberID: '3', alarm: 'CORRUPT' }] });
  expect(await check(256)).toBe('fits');
});

test('members restart once and one at a time, the leader last, and the alarm is cleared', async () => {
  const { connection, state } = await startCluster(16, 16, [noSpace]);
  const context = { say: () => undefined, signal: new AbortController().signal };
  await etcdQuota.clearAlarm(connection, quota(256), context);
  await etcdQuota.clearAlarm(connection, quota(256), context);
  expect(state.events).toEqual(['b', 'c', 'a'].flatMap((node) => [`restart ${node}`, 'rejoined']));
  expect(state.alarms).toEqual([]);
}, 30_000);

test('the alarms of former members are cleared, but not the corruption of a current one', async () => {
  const corrupt = { memberID: '3', alarm: 'CORRUPT' };
  const { connection, state } = await startCluster(1, 16, [noSpace, corrupt, { ...corrupt, memberID: '77' }]);
  await clearAlarms(connection);
  expect(state.alarms).toEqual([corrupt]);
});
