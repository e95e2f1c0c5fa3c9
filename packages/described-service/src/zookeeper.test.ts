import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { loadDescription } from './format/load.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { LedgerCluster, nodes, token } from './test-support/ledger.js';

type Member = 'alone' | 'follower' | 'leader';

/** The AdminServer's answers in one ensemble: a 3.8.0 follower, its 3.9.3 leader, and the follower after it lost the quorum. They ran on loopback. */
const recorded = JSON.parse(
  readFileSync(join(import.meta.dirname, 'test-support/zookeeper-answers.json'), 'utf8')
    .replaceAll('127.0.0.', '10.0.0.')
    .replaceAll('2182', '2181'),
) as Record<Member, Record<string, object>>;

const load = () =>
  loadDescription({
    name: 'zookeeper',
    path: join(import.meta.dirname, '../descriptions/zookeeper.moult.yaml'),
  });

/** Observes one member that gives the recorded answers, with some fields changed. */
async function observe(member: Member, changes: object = {}) {
  await using cluster = new LedgerCluster();
  cluster.intercept = (response) =>
    response.end(JSON.stringify({ ...recorded[member][response.req.url?.split('/')[2] ?? ''], ...changes }));
  const stdout =
    'Connecting to 10.0.0.2:2181\n\nWATCHER::\n\nWatchedEvent state:SyncConnected type:None path:null\nmarker=abc node\n';
  const connection = {
    ...(await cluster.connect()),
    run: () => Promise.resolve({ code: 0, stdout, stderr: '' }),
  };
  const loaded = await load();
  const description = { ...loaded.description, http: { headers: { 'X-Token': token } } };
  const driver = describedService({ ...loaded, description }).driver({
    connection,
    rules: rulesOf(loaded),
    snapshots: '',
  });
  const { members, unsafe } = await driver.look([nodes[1]]);
  return { answer: members[0]?.answer, unsafe };
}

test.each([
  ['follower', '3.8.0', '1'],
  ['leader', '3.9.3', '2'],
] as const)('a ZooKeeper %s of version %s is healthy', async (role, version, member) => {
  expect(await observe(role)).toMatchObject({
    answer: {
      healthy: true,
      version,
      member,
      leader: nodes[1],
      voters: nodes,
      appliedIndex: 0x1_0000_0010,
      sentinelOf: 'abc',
    },
    unsafe: [],
  });
});

test('a ZooKeeper member without a quorum gives no usable answer', async () => {
  expect((await observe('alone')).answer).toMatchObject({ kind: 'silent' });
});

test.each([{ zabstate: 'synchronization' }, { voting: false }, { read_only: true }])(
  'a ZooKeeper member with %j is not healthy',
  async (changes) => expect((await observe('follower', changes)).answer).toMatchObject({ healthy: false }),
);

// Safety rule: a second data directory may be on the root volume.
test.each([{ data_log_dir: '/logs/version-2' }, { client_port: 2281 }])(
  'no ZooKeeper member is stopped with %j',
  async (changes) => expect((await observe('follower', changes)).unsafe).toHaveLength(1),
);

test.each([
  ['3.8.0', '3.9.3', 'allowed'],
  ['3.7.2', '3.8.6', 'allowed'],
  ['3.4.13', '3.9.3', 'refused'],
])('ZooKeeper from %s to %s is %s', async (from, to, kind) => {
  expect(rulesOf(await load()).versionPath(from, to, []).kind).toBe(kind);
});
