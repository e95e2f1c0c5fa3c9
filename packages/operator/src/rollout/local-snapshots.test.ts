import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { saveLocalSnapshots, withFullHash } from '../testing/local-snapshots.js';
import { account, testSession } from '../testing/test-session.js';
import { settleLocalSnapshots, snapshotsIn } from './local-snapshots.js';

const runs = ['a1', 'b2', 'c3', 'd4'].flatMap((plan) =>
  [3, 1, 2].map((node) => `${plan}-kv-${String(node)}.db`),
);

test('a finished run leaves the first snapshot of the last three runs and the newest, with dates', async () => {
  const { folder, say } = testSession(account({})).session;
  saveLocalSnapshots(
    folder,
    [...runs, 'd4-kv-2.db.partial-7', 'dead-node.db'],
    new Date('2020-01-31T12:00:00Z'),
  );
  await settleLocalSnapshots(folder, { kind: 'finished' }, say);
  const said: string[] = [];
  await settleLocalSnapshots(folder, { kind: 'finished' }, (line) => void said.push(line));
  const kept = [
    '20200131T120003Z-b2-kv-3.db',
    '20200131T120006Z-c3-kv-3.db',
    '20200131T120009Z-d4-kv-3.db',
    '20200131T120011Z-d4-kv-2.db',
  ].map(withFullHash);
  expect(readdirSync(snapshotsIn(folder))).toEqual([...kept, 'dead-node.db']);
  expect(said).toEqual(
    kept.map((name): unknown => expect.stringContaining(`${snapshotsIn(folder)}/${name}`)),
  );
});

test('a halted run keeps its snapshots under their names', async () => {
  const { folder, say } = testSession(account({})).session;
  saveLocalSnapshots(folder, runs, new Date(0));
  await settleLocalSnapshots(folder, { kind: 'halted' }, say);
  expect(readdirSync(snapshotsIn(folder))).toEqual(runs.map(withFullHash).sort());
});
