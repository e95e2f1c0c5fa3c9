import { once } from 'node:events';
import { connect } from 'node:net';
import { pollUntil } from '@moult/member-fixture';
import type { MemberAnswer, ServiceDriver } from '@moult/rolling-upgrade';
import type { MemberSilence } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection, Dial } from '@moult/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { adoptedRules } from '../driver/rules.js';
import { postgresAdoption } from '../service/adoption.js';
import { postgres } from '../service/index.js';
import { Cluster } from '../test-support/cluster.js';
import { password } from '../test-support/member.js';

let cluster: Cluster;
beforeAll(async () => {
  cluster = await Cluster.start();
});
afterAll(() => cluster[Symbol.asyncDispose]());

const nodes = ['pg-1', 'pg-2', 'pg-3'];

/** The members require TLS and passwords. The nodes report no etcd process, so only Patroni talks to etcd. */
function connectionWith({ superuser = password, api = password } = {}): ClusterConnection {
  const dial =
    (node: string, port: number): Dial =>
    async () => {
      const socket = connect(port, cluster.member(node).spec.address);
      await once(socket, 'connect');
      return socket;
    };
  return {
    nodes,
    now: Date.now,
    forward: (node, port) => Promise.resolve(dial(node, port)),
    run: () => Promise.resolve({ code: 1, stdout: '0\n', stderr: '' }),
    secrets: () => Promise.resolve(new Map(Object.entries({ apiUser: 'operator', apiPassword: api }))),
    adopted: {
      login: { secret: superuser },
      endpoint: (node) => {
        const { spec, tls } = cluster.member(node);
        const address = { scheme: 'https', host: spec.address, port: 8008 } as const;
        return Promise.resolve({ address, tls, dial: dial(node, 8008) });
      },
    },
  };
}

const driverOf = (connection: ClusterConnection): ServiceDriver =>
  postgres.driver({ connection, rules: adoptedRules, snapshots: '' });

async function answers(driver: ServiceDriver): Promise<readonly (MemberAnswer | MemberSilence)[]> {
  return (await driver.look(nodes)).members.map(({ answer }) => answer);
}

const healthy = async (driver: ServiceDriver): Promise<number> =>
  (await answers(driver)).filter((answer) => answer.kind === 'answered' && answer.healthy).length;

test('a cluster with TLS and passwords is healthy, and each member has an id of its own', async () => {
  const connection = connectionWith();
  const before = await cluster.member('pg-1').client.settings();
  expect(await postgresAdoption.memberName(connection, 'pg-2')).toBe('pg-2');
  expect(await postgresAdoption.health(connection)).toMatchObject({ problems: [] });
  expect(await answers(driverOf(connection))).toMatchObject(
    nodes.map((node) => ({ healthy: true, member: expect.stringMatching(`^\\d+/${node}$`) as string })),
  );
  expect(await cluster.member('pg-1').client.settings()).toEqual(before);
});

test.each(['superuser', 'api'])('a wrong %s password is noticed by an observation', async (which) => {
  const connection = connectionWith({ [which]: 'wrong' });
  await expect(postgresAdoption.memberName(connection, 'pg-1')).rejects.toMatchObject({ heard: 'no-rights' });
  expect(await answers(driverOf(connection))).toMatchObject(nodes.map(() => ({ heard: 'no-rights' })));
});

test('no member is healthy without etcd, although failsafe mode keeps the primary writable', async () => {
  const driver = driverOf(connectionWith());
  const primary = await cluster.leader();
  await primary.client.changeSettings({ failsafe_mode: true });
  // The primary publishes the members for failsafe mode in its next cycles, which are two seconds apart.
  await new Promise((resolve) => setTimeout(resolve, 6_000));
  expect(await healthy(driver)).toBe(3);
  await Promise.all(cluster.members.map((member) => member.freezeEtcd()));
  const frozenAt = Date.now();
  await pollUntil('no healthy member', async () => ((await healthy(driver)) === 0 ? true : null));
  process.stdout.write(`no healthy member after ${String(Date.now() - frozenAt)} ms\n`);
  expect(await primary.client.patroni({ deadlineMs: 10_000 })).toMatchObject({ failsafe: true });
  await primary.client.writeKey({ key: 'still', value: 'writable' }, { deadlineMs: 10_000 });
});
