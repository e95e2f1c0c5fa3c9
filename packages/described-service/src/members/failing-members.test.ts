// @module-tag programs
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { rulesOf } from '../rules.js';
import { describedService } from '../service.js';
import { described, ledger, LedgerCluster, nodes } from '../test-support/ledger.js';
import { awaitRespondents } from './await-respondents.js';
import type { Respondent } from './collect.js';

async function observe(cluster: LedgerCluster, changes: Record<string, unknown> = {}) {
  const loaded = described(changes);
  const connection = await cluster.connect();
  const driver = describedService(loaded).driver({ connection, rules: rulesOf(loaded), snapshots: '' });
  return (await driver.look(nodes)).members.map(({ answer }) => answer);
}

const noQuorum = { noQuorum: ['No cluster leader'] };

test.each([
  ['No cluster leader', 500, 'no-quorum'],
  ['{ "error": "No cluster leader" }', 200, 'no-quorum'],
  ['out of memory', 500, undefined],
])('a member that says %s with the status %i has the problem %s', async (text, status, kind) => {
  await using cluster = new LedgerCluster();
  cluster.intercept = (response) => response.writeHead(status).end(text);
  expect((await observe(cluster, noQuorum))[1]?.problems?.[0]?.kind).toBe(kind);
});

test('a member that reports no leader has no quorum', async () => {
  await using cluster = new LedgerCluster();
  cluster.second = { leader: '' };
  expect((await observe(cluster))[1]).toMatchObject({ healthy: false, problems: [{ kind: 'no-quorum' }] });
});

test('a second member gets a shared call while the first one still hangs', async () => {
  await using cluster = new LedgerCluster();
  // The first member answers only once the second has been asked.
  const folder = await mkdtemp(join(tmpdir(), 'moult-shared-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const script = `if [ $0 = 10.0.0.1 ]; then until [ -e $1 ]; do sleep 0.1; done; echo first; else touch $1; exit 1; fi`;
  const all = { run: ['sh', '-c', script, '{address}', join(folder, 'asked')], as: 'text', shared: true };
  expect(await observe(cluster, { ask: { ...ledger.ask, all } })).toMatchObject(
    nodes.map(() => ({ healthy: true })),
  );
});

test('a shared call does not wait for a member whose plain call hangs', async () => {
  await using cluster = new LedgerCluster();
  // The first member answers only once the shared call has been made.
  const folder = await mkdtemp(join(tmpdir(), 'moult-shared-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const asked = join(folder, 'asked');
  const script = '[ $0 != 10.0.0.1 ] || until [ -e $1 ]; do sleep 0.1; done';
  const own = { run: ['sh', '-c', script, '{address}', asked], as: 'text' };
  const all = { run: ['touch', asked], as: 'text', shared: true };
  expect(await observe(cluster, { timeout: '10s', ask: { ...ledger.ask, own, all } })).toMatchObject(
    nodes.map(() => ({ healthy: true })),
  );
});

test('a shared call waits for a slow member if it may go to no other', async () => {
  const all = { run: ['true'], as: 'text', shared: true, when: "address == '10.0.0.1'" };
  const { description } = described({ ask: { ...ledger.ask, all } });
  const reach = async (address: string, ms: number) => {
    await sleep(ms);
    return { member: { values: new Map([['address', address]]) }, replies: [] } as unknown as Respondent;
  };
  const reaching = [reach('10.0.0.1', 100), reach('10.0.0.2', 0), reach('10.0.0.3', 0)];
  expect(await awaitRespondents(description, reaching, 20)).toHaveLength(3);
});

const create = {
  defaultVersion: '1.9.2',
  versions: { '1.9.2': { url: 'https://example.com/a.tgz', sha256: 'a'.repeat(64) } },
  install: 'true',
  start: 'true',
  ports: { peers: [7001] },
};

test('the texts that only explain a failure do not change the digest of an unfinished run', () => {
  const log = { badSetting: ['unknown option *'] };
  expect(described({ ...noQuorum, create: { ...create, log } }).digest).toBe(described({ create }).digest);
});

test.each([
  [{ create: { ...create, log: { damagedData: ['* bad *'] } } }, 'at least 8 characters'],
  [{ starting: 'nothing.ok' }, 'must be a condition'],
  [
    {
      safeToStop: {
        checks: [{ that: 'true', otherwise: 'x' }],
        fromPeer: { checks: [{ that: 'status.ok', otherwise: 'x' }] },
      },
    },
    'must be a condition',
  ],
])('a description with %j is refused', (changes, message) => {
  expect(() => described(changes)).toThrow(message);
});

test('a text for the log matches literally, except for *', () => {
  const log = { damagedData: ['page (*) is torn.'] };
  const [diagnostics] =
    describedService(described({ create: { ...create, log } })).provisioning?.diagnostics ?? [];
  const matches = (line: string) => diagnostics?.signatures[0]?.pattern.test(line);
  expect(['E: page (7) is torn.', 'page 7 is torn.', 'page (7) is torn!'].map(matches)).toEqual([
    true,
    false,
    false,
  ]);
});
