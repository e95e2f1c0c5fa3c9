// @module-tag programs
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { ClusterConnection } from '@moult/service';
import { rulesOf } from './rules.js';
import { describedService } from './service.js';
import { described, LedgerCluster, nodes } from './test-support/ledger.js';

let cluster: LedgerCluster;
let connection: ClusterConnection;

beforeEach(async () => {
  cluster = new LedgerCluster();
  connection = await cluster.connect();
  cluster.leader = '10.0.0.2';
});
afterEach(() => cluster[Symbol.asyncDispose]());

const need = {
  name: 'folder',
  list: { get: '/folders' },
  items: ['list.*.path'],
  test: { run: ['test', '-d', '{item}'] },
};

/** Checks the first node, while the leader responds with this status and these folders. */
function check(status: number, paths: readonly string[], changes = {}) {
  const folders = Object.fromEntries(paths.map((path) => [path, { path }]));
  cluster.intercept = (response) => response.writeHead(status).end(JSON.stringify(folders));
  const loaded = described({ needs: [{ ...need, ...changes }] });
  return describedService(loaded)
    .driver({ connection, rules: rulesOf(loaded), snapshots: '' })
    .checkImage?.(nodes[0]);
}

test("each item of the leader's list is tested on the node, as plain text", async () => {
  expect((await check(200, ['/', '/ -o $(echo /)', '']))?.requirements).toEqual([
    { name: 'folder /' },
    { name: 'folder / -o $(echo /)', problem: expect.any(String) as string },
  ]);
});

test('a list that is denied counts as unproved', async () => {
  expect(await check(403, [])).toEqual({ requirements: [], unproved: [expect.stringContaining('/folders')] });
});

test('another error of the list or of a test is no result', async () => {
  await expect(check(503, [])).rejects.toThrow('503');
  await expect(check(200, ['/'], { test: { run: ['sh', '-c', 'exit 2'] } })).rejects.toThrow('exit code 2');
});

test.each([
  [{ items: ['status.path'] }, 'needs.0.items.0'],
  [{ list: { get: '/{item}' } }, 'needs.0.list.get'],
  [{ test: { program: 'absent', run: ['{item}'] } }, 'needs.0.test'],
])('the mistake %j is reported at its key', (changes, key) => {
  expect(() => described({ needs: [{ ...need, ...changes }] })).toThrow(key);
});
