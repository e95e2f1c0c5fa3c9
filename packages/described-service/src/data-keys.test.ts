import { expect, test } from 'vitest';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { described, LedgerCluster, nodes } from './test-support/ledger.js';

async function openDriver(cluster: LedgerCluster, changes: Record<string, unknown>) {
  const loaded = described(changes);
  const input = { connection: await cluster.connect(), rules: rulesOf(loaded), snapshots: '' };
  return describedService(loaded).driver(input);
}

const lostBooks = { name: 'lost', that: 'status.lost == 0', otherwise: 'books are lost', unavailable: true };

test.each([
  ['no member can make it', {}, [{ name: 'lost', severity: 'unknown' }]],
  ['it holds on the only member that can make it', { lost: 0 }, []],
  ['it fails on the only member that can make it', { lost: 1 }, [{ name: 'lost', severity: 'unavailable' }]],
])('the findings of a check of the data if %s', async (_, second, findings) => {
  await using cluster = new LedgerCluster();
  cluster.second = second;
  const driver = await openDriver(cluster, { data: { checks: [lostBooks] } });
  expect((await driver.look(nodes)).data?.findings).toMatchObject(findings);
});

test("a member's own check is unknown for each member that cannot make it", async () => {
  await using cluster = new LedgerCluster();
  cluster.second = { lost: 0 };
  const driver = await openDriver(cluster, { data: { checks: [{ ...lostBooks, perMember: true }] } });
  expect((await driver.look(nodes)).data?.findings).toMatchObject([
    { node: nodes[0], severity: 'unknown' },
    { node: nodes[2], severity: 'unknown' },
  ]);
});

test.each([
  [true, { kind: 'done', result: { skipped: 'yes', says: expect.stringContaining('403') as unknown } }],
  [false, { kind: 'refused' }],
])('the outcome of a rejected call with optional: %s', async (optional, outcome) => {
  await using cluster = new LedgerCluster();
  cluster.secrets.clear();
  const driver = await openDriver(cluster, { afterCatchUp: { balance: { post: '/balance', optional } } });
  const call = { kind: 'service-call', act: 'send', name: 'balance', node: nodes[0] } as const;
  expect(await driver.sendCall?.(call, { token: 't', notAfter: Infinity })).toMatchObject(outcome);
});

test.each([
  [{ progress: { measures: [{ unit: 'books' }] } }, /progress.measures.0: needs either falls or rises/],
  [
    { progress: { measures: [{ falls: 'lag.books', unit: 'books' }] } },
    /falls: "ask" defines no call named lag/,
  ],
  [{ data: { summary: 'all.text', checks: [lostBooks] } }, /data.summary: "ask" defines no call named all/],
  [{ data: { checks: [lostBooks, { ...lostBooks }] } }, /data.checks: need different names/],
  [{ data: { ask: { all: {} }, checks: [lostBooks] } }, /data.ask.all: needs exactly one of/],
  [{ afterCatchUp: { balance: { post: '/balance', undo: { post: '/back' } } } }, /undo/],
])('%j is refused', (keys, message) => {
  expect(() => described(keys)).toThrow(message);
});

test('the time of a restart becomes a trait', () => {
  expect(rulesOf(described({ restartTime: '40s' })).traits.restartMs).toBe(40_000);
});

test("a failed call leaves a member's own checks unknown, although the others have made theirs", async () => {
  await using cluster = new LedgerCluster();
  const ask = { own: { get: '/own', status: [500], when: "address == '10.0.0.2'" }, all: { get: '/status' } };
  const driver = await openDriver(cluster, {
    data: { ask, checks: [{ ...lostBooks, that: 'all.ok', perMember: true }] },
  });
  expect((await driver.look(nodes)).data?.findings).toMatchObject([{ node: nodes[1], severity: 'unknown' }]);
});

test('the data is unknown if no member gets its calls', async () => {
  await using cluster = new LedgerCluster();
  const driver = await openDriver(cluster, {
    data: { ask: { all: { get: '/status', when: 'false' } }, checks: [lostBooks] },
  });
  expect((await driver.look(nodes)).data?.findings).toMatchObject([
    { name: 'unchecked', severity: 'unknown' },
  ]);
});

test("a starting member's progress can come from a peer", async () => {
  await using cluster = new LedgerCluster();
  cluster.second = { ok: false, index: 7 };
  const progress = {
    ask: { peer: { get: '/status', shared: true } },
    measures: [{ falls: 'peer.index - status.index', unit: 'entries' }],
  };
  const driver = await openDriver(cluster, { starting: '!status.ok', progress });
  expect((await driver.look(nodes, { stopping: [], returning: [nodes[1]] })).work).toMatchObject([
    { done: -33 },
  ]);
});
