import { randomBytes } from 'node:crypto';
import { expectReason } from '@moult/laboratory';
import cassandra from 'cassandra-driver';
import { expect, onTestFinished, test } from 'vitest';
import { type Ended, OwnersCluster } from './owners-cluster.js';
import { expectUpgradeBlocker } from './upgrade-blocker.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);

const threeReplicas = "replication = {'class': 'NetworkTopologyStrategy', 'datacenter1': 3}";

/** The Cassandra permissions that Moult needs, as listed in the README of the Cassandra probe. */
const grants = [
  'SELECT ON KEYSPACE system_views',
  'SELECT ON KEYSPACE system_traces',
  'CREATE ON ALL KEYSPACES',
];

/** Connects as the default superuser, once the members have created it. */
async function connect(contactPoints: string[]): Promise<cassandra.Client> {
  const client = new cassandra.Client({
    contactPoints,
    localDataCenter: 'datacenter1',
    credentials: { username: 'cassandra', password: 'cassandra' },
    queryOptions: { consistency: cassandra.types.consistencies.quorum },
  });
  onTestFinished(() => client.shutdown());
  await expect.poll(() => client.connect(), { timeout: 120_000, interval: 2_000 }).toBeUndefined();
  return client;
}

test('a ring with authentication is adopted and upgraded', async () => {
  await using owner = await OwnersCluster.make('cassandra', say);
  await owner.onNodes("until journalctl -u cassandra | grep -q 'Startup complete'; do sleep 2; done");
  const client = await connect(Object.values(await owner.nodes()).map(({ address }) => address));
  const password = randomBytes(12).toString('hex');
  const buildLogin = (user: string) => ({
    CASSANDRA_USERNAME: user,
    CASSANDRA_PASSWORD: user === 'cassandra' ? user : password,
  });
  const moult = async (line: string, expected = 0, user = 'upgrades'): Promise<Ended> => {
    const ended = await owner.moult(line.split(' '), say, buildLogin(user));
    expect(ended.code, ended.said).toBe(expected);
    return ended;
  };
  const adopt = 'adopt ring --tag Role=cassandra --reached-at private --terraform ignores-ami --yes';
  expectReason(await moult(adopt, 4), 'not-let-in');
  // The adoption is refused at first, because the keyspace system_auth has only one replica by default.
  expect((await moult(adopt, 4, 'cassandra')).said).toContain('system_auth');

  await client.execute(`ALTER KEYSPACE system_auth WITH ${threeReplicas}`);
  await owner.onNodes('nodetool repair -full system_auth', ['cassandra-a']);
  for (const cql of [
    `CREATE ROLE upgrades WITH LOGIN = true AND PASSWORD = '${password}'`,
    ...grants.map((grant) => `GRANT ${grant} TO upgrades`),
    `CREATE KEYSPACE shop WITH ${threeReplicas}`,
    'CREATE TABLE shop.orders (id text PRIMARY KEY)',
    "INSERT INTO shop.orders (id) VALUES ('tea')",
  ])
    await client.execute(cql);
  const hints = '/var/lib/cassandra/hints';
  await owner.onNodes(`mv ${hints} /var/tmp/hints && ln -s /var/tmp/hints ${hints}`, ['cassandra-b']);
  await expectUpgradeBlocker(owner, adopt.split(' '), 'data-on-root', buildLogin('upgrades'));
  await owner.onNodes(`rm ${hints} && mv /var/tmp/hints ${hints}`, ['cassandra-b']);

  await moult(adopt);
  const upgrade = `cluster upgrade ring --image ${owner.images.v2} --service-version 5.0.9`;
  // Cassandra 5.0 defaults to the storage compatibility mode CASSANDRA_4, so an upgrade whose target version omits that mode is refused.
  expectReason(await moult(upgrade, 4), 'version-path');
  expect((await moult(`${upgrade}+cassandra-4`)).said).not.toContain('needs a data repair:');
  const upgraded = { answer: { healthy: true, version: '5.0.9+cassandra-4' } };
  expect(JSON.parse((await moult('cluster status ring --json')).data)).toMatchObject({
    members: [upgraded, upgraded, upgraded],
    finalization: { state: 'none' },
  });
  expect((await client.execute('SELECT id FROM shop.orders')).rows).toMatchObject([{ id: 'tea' }]);
  expect(await owner.drift()).toBe('nothing');
}, 2_400_000);
