// @module-tag programs
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { listProblems } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { loadDescription, type LoadedDescription } from './format/load.js';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { LedgerCluster, nodes } from './test-support/ledger.js';
import { connectToRecordings, type KafkaScene } from './test-support/recorded-kafka.js';

type Recorded = Record<string, Record<string, unknown>>;

const readRecorded = (name: string) =>
  JSON.parse(
    readFileSync(join(import.meta.dirname, `test-support/${name}-answers.json`), 'utf8'),
  ) as Recorded;
const load = (name: string) =>
  loadDescription({ name, path: join(import.meta.dirname, `../descriptions/${name}.moult.yaml`) });

/** Expects members that are not ready, and no finding that would halt a run for a mistake in their description. */
async function expectNoBlame(loaded: LoadedDescription, connection: ClusterConnection): Promise<void> {
  const driver = describedService(loaded).driver({ connection, rules: rulesOf(loaded), snapshots: '' });
  const { members, missingPath } = await driver.look(connection.nodes);
  const kinds = members.flatMap((member) => listProblems(member).map(({ kind }) => kind));
  expect(kinds).not.toEqual([]);
  expect(kinds).not.toContain('unfit-answer');
  expect(missingPath).toBeUndefined();
}

const [zookeeper, opensearch] = [readRecorded('zookeeper'), readRecorded('opensearch')];
const alone = zookeeper['alone'] ?? {};

test.each<[string, string, number, (call: string, path: string) => unknown]>([
  ['zookeeper', 'elects a leader', 200, (_, path) => alone[path.split('/')[2] ?? '']],
  [
    'opensearch',
    'has no manager',
    200,
    (call) => opensearch['unjoined']?.[call] ?? opensearch['green']?.[call],
  ],
  ['vault', 'is sealed', 503, () => ({ sealed: true })],
])('the description of %s is not blamed while it %s', async (name, _, status, answer) => {
  const loaded = await load(name);
  await using cluster = new LedgerCluster();
  cluster.intercept = (response) => {
    const { url = '' } = response.req;
    const [call = ''] = Object.entries(loaded.description.ask).find(([, { get }]) => get === url) ?? [];
    response.writeHead(status).end(JSON.stringify(answer(call, url) ?? {}));
  };
  const description = { ...loaded.description, http: { headers: { 'X-Token': '{secret.LEDGER_TOKEN}' } } };
  const run = () => Promise.resolve({ code: 1, stdout: '', stderr: 'no connection' });
  await expectNoBlame({ ...loaded, description }, { ...(await cluster.connect()), nodes: [nodes[1]], run });
});

test.each<[string, KafkaScene]>([
  ['opens no port', { starting: ['1', '2', '3', '4', '5', '6'] }],
  ['has no controller', { tools: { MetadataQuorumCommand: null } }],
])('the description of kafka is not blamed while it %s', async (_, scene) => {
  await using connection = await connectToRecordings(scene);
  await expectNoBlame(await load('kafka'), connection);
});
