import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { expect, onTestFinished, test } from 'vitest';
import { adoptedRules } from '../driver/rules.js';
import { postgresAdoption } from '../service/adoption.js';
import { postgres } from '../service/index.js';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { withLocalEtcd } from './local-etcd.js';

const nodes = ['pg-1', 'pg-2', 'pg-3'];

/** The simulated state of etcd on a node. `unknown`: the script that looks for etcd processes cannot be run there. */
type Etcd = 'healthy' | 'none' | 'unknown' | 'no-quorum' | 'denies';

function reply(
  path: string,
  state: Etcd | undefined,
  id: number,
  voters: number,
): readonly [number, unknown] {
  if (state === 'denies') return [400, { code: 3, message: 'etcdserver: user name is empty' }];
  if (path === '/health') return [200, { health: String(state === 'healthy') }];
  const header = { cluster_id: '7', member_id: String(id), revision: '1' };
  const members = Array.from({ length: voters }, (_, at) => ({
    ID: String(at + 1),
    name: `etcd-${String(at + 1)}`,
    peerURLs: [`http://etcd-${String(at + 1)}:2380`],
  }));
  const progress = { raftTerm: '2', raftIndex: '9', raftAppliedIndex: '9', dbSize: '1' };
  return [200, { header, members, version: '3.5.16', leader: '2', ...progress }];
}

/** Three nodes whose etcd members respond on loopback. `states` may be changed between observations. */
async function connectionTo(states: readonly Etcd[], voters = 3): Promise<ClusterConnection> {
  const ports = await Promise.all(
    nodes.map(async (_, at) => {
      const server = createServer(({ url = '' }, response) => {
        const [status, body] = reply(url, states[at], at + 1, voters);
        response.writeHead(status).end(JSON.stringify(body));
      }).listen(0, '127.0.0.1');
      onTestFinished(() => void server.close());
      await once(server, 'listening');
      return (server.address() as AddressInfo).port;
    }),
  );
  const stateOf = (node: string): Etcd | undefined => states[nodes.indexOf(node)];
  const refuse = (): Promise<never> => Promise.reject(new Error('connection refused'));
  return {
    nodes,
    now: Date.now,
    secrets: () => Promise.resolve(new Map()),
    run: (node) =>
      stateOf(node) === 'unknown'
        ? refuse()
        : Promise.resolve({ code: 0, stdout: stateOf(node) === 'none' ? '0\n' : '1\n', stderr: '' }),
    forward: (node) =>
      Promise.resolve(
        stateOf(node) === 'none'
          ? refuse
          : () => Promise.resolve(connect(ports[nodes.indexOf(node)] ?? 0, '127.0.0.1')),
      ),
    adopted: {
      endpoint: () =>
        Promise.resolve({ address: { scheme: 'http', host: '127.0.0.1', port: 8008 }, dial: refuse }),
    },
  };
}

async function observer(states: readonly Etcd[], voters?: number): Promise<() => Promise<ObservedService>> {
  const driver = withLocalEtcd(fakeCluster({ adopted: true }).driver, await connectionTo(states, voters));
  return () => driver.look(nodes);
}

const healthOf = ({ answer }: ObservedMember): boolean | string =>
  answer.kind === 'answered' ? answer.healthy : (answer.heard ?? 'silent');

test.each<[readonly Etcd[], readonly (boolean | string)[]]>([
  [
    ['healthy', 'healthy', 'healthy'],
    [true, true, true],
  ],
  [
    ['none', 'none', 'none'],
    [true, true, true],
  ],
  [
    ['none', 'healthy', 'healthy'],
    [false, true, true],
  ],
  [
    ['none', 'no-quorum', 'none'],
    [false, false, false],
  ],
  [
    ['none', 'none', 'unknown'],
    [true, true, false],
  ],
  [
    ['healthy', 'healthy', 'denies'],
    [true, true, 'no-rights'],
  ],
])('with etcd %j, the health of the nodes is %j', async (states, expected) => {
  const seen = await (await observer(states))();
  expect(seen.members.map(healthOf)).toEqual(expected);
  expect(seen.unsafe).toEqual([]);
});

test('etcd that has stopped on all nodes is not mistaken for etcd that runs elsewhere', async () => {
  const states: Etcd[] = ['healthy', 'healthy', 'healthy'];
  const observe = await observer(states);
  await observe();
  states.fill('none');
  expect((await observe()).members.map(healthOf)).toEqual([false, false, false]);
});

test('the driver refuses etcd that also has members on other instances', async () => {
  const connection = await connectionTo(['healthy', 'healthy', 'healthy'], 5);
  const { unsafe } = await postgres.driver({ connection, rules: adoptedRules, snapshots: '' }).look(nodes);
  expect(unsafe).toMatchObject([{ setting: 'the number of etcd members', value: '5' }]);
});

test('a stopped etcd member prevents the adoption', async () => {
  const { problems } = await postgresAdoption.health(await connectionTo(['healthy', 'healthy', 'none']));
  expect(problems.filter((one) => one.startsWith('etcd'))).toEqual([expect.stringContaining('etcd on pg-3')]);
});

test('an unreadable certificate is reported by its variable, without the value', async () => {
  const secrets = () => Promise.resolve(new Map([['etcdKey', 'not-a-path']]));
  const connection = { ...(await connectionTo(['healthy', 'healthy', 'healthy'])), secrets };
  await expect(postgresAdoption.health(connection)).rejects.toThrow(/^PATRONI_ETCD3_KEY: (?!.*not-a-path)/);
});
