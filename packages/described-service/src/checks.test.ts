// @module-tag programs
import { expect, test } from 'vitest';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { described, ledger, LedgerCluster, nodes } from './test-support/ledger.js';

/** Observes the ledger cluster as a plan does, with these keys changed in its description. */
async function observe(changes: Record<string, unknown>, prepare?: (cluster: LedgerCluster) => void) {
  await using cluster = new LedgerCluster();
  prepare?.(cluster);
  const loaded = described(changes);
  const rules = rulesOf(loaded);
  const input = { connection: await cluster.connect(), rules, snapshots: '' };
  const seen = await describedService(loaded).driver(input).look(nodes);
  return { ...seen, rules, answer: seen.members[1]?.answer };
}

const unknown = [expect.stringMatching(/^it is unknown which data/)];

test.each([
  ["['a', 'b', 'a']", ['a', 'b'], []],
  ['[]', [], []],
  ['status.lone', [], unknown],
  ['status.id', [], unknown],
  ['[1]', [], unknown],
])('the downtime %s has the names %j, and blocks with %j', async (items, names, stopBlockers) => {
  const because = 'it has {one} copy';
  const safeToStop = { downtime: [{ items, because }], checks: [{ that: 'true', otherwise: 'never' }] };
  expect((await observe({ safeToStop })).answer).toMatchObject({
    downtime: names.map((name) => ({ name, because })),
    stopBlockers,
  });
});

test.each([
  ['cannot be evaluated', { downtime: [{ items: 'status.lone', because: 'it is alone' }] }, true],
  [
    'has a failed call',
    { ask: { own: { run: ['false'] } }, downtime: [{ items: '[]', because: 'none' }] },
    true,
  ],
  ['is empty', { downtime: [{ items: '[]', because: 'none' }] }, false],
  ['is not described', { ask: { own: { run: ['false'] } } }, false],
])('whether downtime is unknown if its list %s', async (_, keys, isUnknown) => {
  const { answer } = await observe({
    safeToStop: { ...keys, checks: [{ that: 'true', otherwise: 'never' }] },
  });
  expect(answer !== undefined && 'whyDowntimeUnknown' in answer).toBe(isUnknown);
});

test.each([
  [60_000, 'refused'],
  [100, 'again'],
])('with %i ms of its lease left, a slow refusal to finalize has the outcome %s', async (leaseMs, kind) => {
  await using cluster = new LedgerCluster();
  const call = { run: ['sh', '-c', 'sleep 1; exit 65'] };
  const finalize = { done: 'status.ok', call, refusalExitCode: 65, change: 'convert' };
  const connection = await cluster.connect();
  const lease = { token: 't', notAfter: connection.now() + leaseMs };
  const { finalization } = describedService(described({ finalize }));
  expect(await finalization?.apply(connection, '1.9.2', lease)).toMatchObject({ kind });
});

test('a check of safeToUpgrade refuses only its own steps, and only for members with that version', async () => {
  const safeToUpgrade = {
    checks: [{ steps: ['1.9+ -> 2.x'], that: 'status.format == series', otherwise: 'it is not finalized' }],
  };
  const changes = { upgrades: ['1.9+ -> newer'], safeToUpgrade };
  const { rules, facts } = await observe(
    changes,
    (cluster) => (cluster.second = { version: '1.10.0', format: '1.10' }),
  );
  const judge = (from: string, to: string): string => rules.versionPath(from, to, [], facts).kind;
  expect([judge('1.9.2', '2.0.0'), judge('1.9.2', '1.10.0'), judge('1.10.0', '2.0.0')]).toEqual([
    'refused',
    'allowed',
    'allowed',
  ]);
});

test('safeToUpgrade refuses if its call fails, but never a patch release', async () => {
  const checks = [{ steps: ['1.9+ -> newer'], that: 'true', otherwise: 'never' }];
  const { rules, facts } = await observe({ safeToUpgrade: { ask: { own: { run: ['false'] } }, checks } });
  expect(['1.10.0', '1.9.3'].map((to) => rules.versionPath('1.9.2', to, [], facts).kind)).toEqual([
    'refused',
    'allowed',
  ]);
});

test.each([
  [undefined, 'silent'],
  [[0, 69], 'answered'],
  [[0, 1], 'silent'],
])('with the exit codes %j, a member whose tool exits with 69 is %s', async (exit, kind) => {
  const tool = { run: ['sh', '-c', 'echo {}; exit 69'], exit };
  expect((await observe({ ask: { ...ledger.ask, tool } })).answer?.kind).toBe(kind);
});

test('the exit code of a timeout cannot be accepted', () => {
  expect(() => described({ ask: { ...ledger.ask, tool: { run: ['true'], exit: [124] } } })).toThrow(
    'ask.tool.exit',
  );
});

test('a failing script is reported with its name and its last output', async () => {
  const programs = { books: { script: 'seq 1000; echo "the books are closed" >&2; exit 3' } };
  const { answer } = await observe({
    programs,
    ask: { ...ledger.ask, tool: { program: 'books', run: ['count'] } },
  });
  expect(answer).toMatchObject({
    because: expect.stringMatching(
      /^exit code 3: ….* 1000 the books are closed.*the script books count/,
    ) as unknown,
  });
});

test('members may put a name before their host', async () => {
  const peers = [1, 2, 3].map((host) => ({ url: `ledger@10.0.0.${String(host)}`, voter: true }));
  const { answer } = await observe({}, (cluster) => (cluster.second = { peers }));
  expect(answer).toMatchObject({ healthy: true, voters: nodes });
});

test.each(['value', 'answer.value', "answer['value']"])('the marker is read with %s', async (value) => {
  const marker = { ...ledger.marker, read: { get: '/marker', value } };
  const { answer } = await observe({ marker }, (cluster) => (cluster.marker = '{"value":"plan node"}'));
  expect(answer).toMatchObject({ sentinelOf: 'plan' });
});

// /proc is a file system of its own on every Linux machine, and stands for the data volume.
test.each([
  ['/', '/', true],
  ['/proc/sys', '/proc/1', true],
  ['/proc/sys', '/sys', false],
  ['/', '/.', false],
  ['/proc/sys', undefined, false],
])('the directories %s and %s are accepted: %s', async (data, logs, isAccepted) => {
  const directories = ['status.data', 'status.logs'];
  const { unsafe, answer } = await observe({ directories }, (cluster) => (cluster.second = { data, logs }));
  expect([answer?.kind, unsafe.every(({ node }) => node !== nodes[1])]).toEqual(['answered', isAccepted]);
});
