import type { ConfiguredSettings, SettingOverride } from '@moult/service';
import { expect, test } from 'vitest';
import { describedService } from '../service.js';
import { described, LedgerCluster, nodes, token } from '../test-support/ledger.js';

const create = {
  defaultVersion: '1.9.2',
  download: { url: 'https://example.com/{version}.tgz', checksums: 'https://example.com/{version}.sha256' },
  install: 'true',
  start: 'exec ledgerd',
  ports: { peers: [7001] },
};
const source = 'ledgerctl set';

/** The overrides of a member whose list has this answer. */
async function read(
  entry: { readonly list?: object; readonly values?: string },
  answer: string,
  service: ConfiguredSettings,
): Promise<readonly SettingOverride[] | null | undefined> {
  await using cluster = new LedgerCluster();
  cluster.marker = answer;
  const overrides = [{ source, ...entry, list: { get: '/settings', ...entry.list } }];
  const [built] = describedService(described({ create, overrides })).overrides ?? [];
  return await built?.read(await cluster.connect(), nodes[0], { service, cluster: {} });
}

test('only a value that differs from the definition is an override', async () => {
  const answer = 'threads=8\nsync=true\nunnamed=1\nconstructor=1\n';
  expect(await read({ list: { as: 'pairs' } }, answer, { threads: 4, sync: true, other: 1 })).toEqual([
    { setting: 'threads', value: '8', configured: '4' },
  ]);
});

test("the member's own configuration counts unless the definition names the setting", async () => {
  const list = { match: String.raw`^(?<name>\w+)(=(?<value>\w+))?( file=(?<configured>\w+))?$` };
  const answer = 'copies=3 file=2\nsame=2 file=2\nedited=2 file=2\nagreed=5 file=2\nhidden file=2\nfree=1';
  expect(await read({ list }, answer, { edited: 3, agreed: 5 })).toEqual([
    { setting: 'copies', value: '3', configured: '2' },
    { setting: 'edited', value: '2', configured: '3' },
    { setting: 'hidden', value: null, configured: '2' },
  ]);
});

test.each([
  'answer.map',
  'answer.rows',
  'answer.rows[name=threads]',
  "answer.rows.map(r, {'name': r.name, 'value': r.value})",
  'answer.?map.orValue({})',
])('values may be %s', async (values) => {
  const answer = JSON.stringify({ map: { threads: 8 }, rows: [{ name: 'threads', value: 8 }] });
  expect(await read({ values }, answer, { threads: 4 })).toEqual([
    { setting: 'threads', value: '8', configured: '4' },
  ]);
});

test.each([
  [{ values: 'answer.missing' }, '{}', 'has no value'],
  [{ values: 'answer.missing[*]' }, '{}', 'has no value'],
  [{ values: 'answer.rows' }, '{"rows": ["threads"]}', 'neither a map nor a list'],
  [{ list: { match: '^(?<name>\\w+)=(?<value>.*)' } }, 'Error: timeout', 'nothing in it fits'],
])('%j with the answer %s is unknown, not empty', async (entry, answer, because) => {
  await expect(read(entry, answer, { threads: 4 })).rejects.toThrow(because);
});

test('a member that does not meet `when` has no values', async () => {
  expect(await read({ list: { when: '!status.ok' } }, '{"threads": 8}', { threads: 4 })).toBeNull();
});

test("a value that is one of the cluster's secrets is hidden", async () => {
  const [found] = (await read({}, JSON.stringify({ login: token }), { login: 'none' })) ?? [];
  expect(found?.value).toBe('[secret]');
});

test('a shared list is a source of the cluster, and leaves the digest unchanged', () => {
  const overrides = [true, false].map((shared) => ({ source, list: { get: '/settings', shared } }));
  const loaded = described({ create, overrides });
  expect(describedService(loaded).overrides?.map(({ scope }) => scope)).toEqual(['cluster', 'member']);
  expect(loaded.digest).toBe(described({ create }).digest);
});

test.each([
  [{ overrides: [{ source, list: { get: '/settings' } }] }, 'needs the key "create"'],
  [{ create, overrides: [{ source, list: { put: '/settings' } }] }, 'overrides.0.list.put: unknown key'],
  [{ create, overrides: [{ source, list: { run: ['x'], program: 'y' } }] }, 'has no entry y'],
  [{ create, overrides: [{ source, list: { get: '/' }, values: 'status.x' }] }, 'must begin with answer'],
])('a mistake is refused: %#', (changes, message) => {
  expect(() => described(changes)).toThrow(message);
});
