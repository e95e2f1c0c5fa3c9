import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { select } from './format/expression.js';
import { loadDescription } from './format/load.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { LedgerCluster, nodes } from './test-support/ledger.js';

const loaded = await loadDescription({
  name: 'opensearch',
  path: join(import.meta.dirname, '../descriptions/opensearch.moult.yaml'),
});
const { ask, safeToStop, caughtUp, safeToUpgrade, marker, beforeStop } = loaded.description;
const calls = Object.entries({
  ...ask,
  ...safeToStop?.ask,
  ...caughtUp?.ask,
  ...safeToUpgrade?.ask,
  read: marker?.read,
});

/**
 * Answers of OpenSearch 2.19.1 and 3.5.0 by situation, where they differ from `green`. The cluster has two managers, of which only the
 * elected one votes, and a data node that is upgraded first. That node answers, except in `elected`, `manager` and `…Next`.
 */
const recorded = JSON.parse(
  readFileSync(join(import.meta.dirname, 'test-support/opensearch-answers.json'), 'utf8'),
) as Record<string, Record<string, unknown>>;

/** Observes a member that gives the recorded answers, after `edit` has changed their JSON. */
async function observe(situation: string, edit = (json: string, _call: string) => json) {
  const answers: Record<string, unknown> = { indexes: {}, ...recorded['green'], ...recorded[situation] };
  await using cluster = new LedgerCluster();
  cluster.intercept = (response) => {
    const [name = ''] = calls.find(([, call]) => call?.get === response.req.url) ?? [];
    const json = JSON.stringify(answers[name]).replaceAll('127.0.0.', '10.0.0.');
    response.writeHead(json.includes('"status":400') ? 400 : 200).end(edit(json, name));
  };
  const description = { ...loaded.description, http: { headers: { 'X-Token': '{secret.LEDGER_TOKEN}' } } };
  const input = { connection: await cluster.connect(), rules: rulesOf(loaded), snapshots: '' };
  const { members, unsafe, facts } = await describedService({ ...loaded, description })
    .driver(input)
    .look([nodes[1]]);
  return { ...members[0]?.answer, unsafe, facts };
}

const only = (start: string): unknown => [expect.stringMatching(new RegExp(`^${start}`))];
const [self = '', other = ''] = ['green', 'manager'].map((name) =>
  String(select(recorded[name] ?? {}, 'self.nodes.map(id, id)')[0]),
);

test('a member of a green cluster is healthy, caught up and safe to stop', async () => {
  expect(await observe('green')).toMatchObject({
    healthy: true,
    version: '2.19.1',
    member: self,
    sees: nodes,
    sentinelOf: 'plan-1',
    stopBlockers: [],
    waitsFor: [],
    unsafe: [],
  });
});

test('a node without a manager is not healthy, and does not list itself', async () => {
  expect(await observe('unjoined')).toMatchObject({ healthy: false, sees: [] });
});

test.each([
  ['green', '', '', { name: 'data', rank: 0 }],
  ['green', '"data"', '', { name: 'other', rank: 1 }],
  ['manager', '', '', { name: 'manager', rank: 2 }],
  ['manager', '"cluster_manager"', '"master"', { name: 'manager', rank: 2 }],
  ['elected', '', '', { name: 'elected', rank: 3 }],
])('the role in %s, with %j replaced by %j, is %j', async (situation, from, to, role) => {
  expect(await observe(situation, (json) => json.replace(from, to))).toMatchObject({ role });
});

test.each([
  ['follows a node whose replicas are not back', 'restrictedNext', only('a replica is not started')],
  ['is too old for an unassigned replica', 'mixedNext', []],
])('safeToStop of a node that %s', async (_, situation, stopBlockers) => {
  expect(await observe(situation)).toMatchObject({ stopBlockers });
});

test('the stop of the only voter is downtime to accept, because no wait would end it', async () => {
  expect(await observe('elected')).toMatchObject({ downtime: [{ name: '_cluster' }], stopBlockers: [] });
  expect(await observe('manager')).toMatchObject({ downtime: [], stopBlockers: [] });
});

test('an index without replicas is downtime of the node that holds it, and blocks no other', async () => {
  expect(await observe('onlyCopy')).toMatchObject({
    downtime: [{ name: '.single.2026', because: 'it has no replica' }],
    stopBlockers: [],
  });
  expect(await observe('green')).toMatchObject({ downtime: [] });
  expect(await observeShard([other])).toMatchObject({ downtime: [], stopBlockers: [] });
});

/** The explanation of a replica that each node rejects for these reasons. */
function explain(reasons: readonly (readonly string[])[]): object {
  const decisions = reasons.map((all) => ({ deciders: all.map((decider) => ({ decider })) }));
  return { can_allocate: 'no', node_allocation_decisions: decisions };
}

/** Observes a cluster with one shard, whose copies are on these nodes. The first is the primary, and `null` is unassigned. */
function observeShard(holders: readonly (string | null)[]) {
  const copies = holders.map((node, at) => ({
    state: node ? 'STARTED' : 'UNASSIGNED',
    primary: at === 0,
    node,
  }));
  const table = { routing_table: { indices: { logs: { shards: { 0: copies } } } } };
  const answers: Record<string, unknown> = {
    table,
    why: explain([['same_shard'], ['same_shard'], ['enable', 'awareness']]),
  };
  return observe('green', (json, call) => (call in answers ? JSON.stringify(answers[call]) : json));
}

test('an unassignable replica blocks the stop only if fewer than two copies are started', async () => {
  expect(await observeShard([self, other, null])).toMatchObject({ downtime: [], stopBlockers: [] });
  expect(await observeShard([other, null])).toMatchObject({ stopBlockers: only('a replica is not started') });
  expect(await observeShard([self, null])).toMatchObject({
    downtime: [],
    stopBlockers: [expect.stringMatching(/^no other node .*: logs$/), expect.anything()],
  });
});

test.each([
  [[['same_shard'], ['same_shard'], ['awareness']], true],
  [[['same_shard'], ['filter'], ['filter']], false],
  [[['enable', 'same_shard'], ['enable', 'same_shard'], ['enable']], false],
])('a replica that the nodes reject for %j needs no waiting: %s', async (reasons, isCaughtUp) => {
  const why = explain(reasons);
  expect(await observe('mixed', (json, call) => (call === 'why' ? JSON.stringify(why) : json))).toMatchObject(
    {
      waitsFor: isCaughtUp ? [] : only('shards are recovering'),
    },
  );
});

test.each([
  [{ state: 'RELOCATING' }, false],
  [{ state: 'INITIALIZING' }, true],
  [{ state: 'STARTED', searchOnly: true }, true],
])('among 3,000 indexes, one with the second copy %j blocks the stop: %s', async (copy, isBlocked) => {
  const index = (second: object) => ({
    shards: {
      0: [
        { state: 'STARTED', primary: true, node: self },
        { primary: false, node: other, ...second },
      ],
    },
  });
  const indices = Object.fromEntries(
    Array.from({ length: 3_000 }, (_, at) => [
      `logs-${String(at)}`,
      index(at === 2_999 ? copy : { state: 'STARTED' }),
    ]),
  );
  const seen = await observe('green', (json, call) =>
    call === 'table' ? JSON.stringify({ routing_table: { indices } }) : json,
  );
  expect(JSON.stringify(seen).match(/logs-\d+/g)).toEqual(isBlocked ? ['logs-2999'] : null);
  if (!isBlocked) expect(seen).toMatchObject({ stopBlockers: [] });
});

test.each([
  ['up', other, []],
  ['gone', 'a-removed-node', only('the other nodes are no majority')],
])(
  'one of three voters may stop only if the others are up: the third is %s',
  async (_, third, stopBlockers) => {
    const list = '"last_committed_config":[';
    expect(
      await observe('green', (json) => json.replace(list, `${list}"${self}","${third}",`)),
    ).toMatchObject({ stopBlockers, downtime: [] });
  },
);

test.each([
  ['mixed', '', '', true],
  ['mixed', '"initializing_shards":0', '"initializing_shards":1', false],
  ['mixed', '"yellow"', '"red"', false],
  ['restricted', '', '', false],
  ['filtered', '', '', false],
])(
  'only versions excuse a yellow cluster: %s, with %j replaced by %j',
  async (situation, from, to, isCaughtUp) => {
    expect(await observe(situation, (json) => json.replace(from, to))).toMatchObject({
      version: '3.5.0',
      waitsFor: isCaughtUp ? [] : only('shards are recovering'),
    });
  },
);

test("a persistent restriction of allocation is refused, and the run's own transient one is not", async () => {
  expect((await observe('persistent')).unsafe).toMatchObject([
    { value: expect.stringContaining('primaries') as unknown },
  ]);
  expect((await observe('restricted')).unsafe).toEqual([]);
  expect((await observe('restricted', (json) => json.replace('"primaries"', '"NONE"'))).unsafe).toHaveLength(
    1,
  );
});

test.each([
  ['green', null],
  ['persistent', null],
  ['restricted', 'primaries'],
])('the saved allocation setting in %s is %s', (situation, value) => {
  const source = beforeStop?.['restrictAllocation']?.save?.value ?? '';
  expect(select({ answer: recorded[situation]?.['save'] }, source)).toEqual([value]);
});

test.each([
  ['1.3.20', '2.19.1', 'allowed'],
  ['1.2.4', '2.19.1', 'refused'],
  ['1.3.20', '3.0.0', 'refused'],
  ['2.4.0', '2.19.1', 'allowed'],
  ['2.19.1', '3.5.0', 'allowed'],
  ['3.0.0', '3.5.0', 'allowed'],
  ['2.18.0', '3.0.0', 'refused'],
  ['2.19.1', '4.0.0', 'refused'],
])('an upgrade from %s to %s is %s', (from, to, kind) => {
  expect(rulesOf(loaded).versionPath(from, to, []).kind).toBe(kind);
});

test.each([
  ['136217827', 'allowed'],
  ['135249827', 'refused'],
  ['7100299', 'refused'],
])('with an index that the version %s has created, an upgrade to 3 is %s', async (created, kind) => {
  const indexes = JSON.stringify({ logs: { settings: { index: { version: { created } } } } });
  const { facts } = await observe('green', (json, call) => (call === 'indexes' ? indexes : json));
  expect(rulesOf(loaded).versionPath('2.19.1', '3.5.0', [], facts).kind).toBe(kind);
});

test('version 1 calls its manager master', async () => {
  const rename = (json: string): string => json.replace('"cluster_manager_node"', '"master_node"');
  expect(await observe('elected', rename)).toMatchObject({
    healthy: true,
    sees: nodes,
    role: { name: 'elected' },
  });
});
