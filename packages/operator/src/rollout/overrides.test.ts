import type { ClusterConnection, OverrideSource, SettingOverride } from '@moult/service';
import { expect, test } from 'vitest';
import { listOverrideWarnings, type OverrideReport, readOverrides } from './overrides.js';

type Answer = Error | readonly SettingOverride[] | null;

const threads = (value: string): SettingOverride => ({
  setting: 'threads',
  value,
  configured: '4',
  remedy: 'A restart discards the value.',
});

/** The report for members with these answers. An omitted node of `a` to `d` does not respond. */
async function read(
  scope: OverrideSource['scope'],
  answers: Readonly<Record<string, Answer>>,
): Promise<OverrideReport & { readonly queried: readonly string[] }> {
  const queried: string[] = [];
  const source: OverrideSource = {
    name: 'kvctl',
    scope,
    read: (_, node) => {
      queried.push(node);
      const answer = answers[node] ?? null;
      return answer instanceof Error ? Promise.reject(answer) : Promise.resolve(answer);
    },
  };
  const nodes = { all: ['a', 'b', 'c', 'd'], responding: Object.keys(answers) };
  const report = await readOverrides([source], {} as ClusterConnection, nodes, { service: {}, cluster: {} });
  return { ...report, queried };
}

test('members with the same override share a warning', async () => {
  const report = await read('member', { c: [threads('8')], a: [threads('8')], b: [threads('2')], d: null });
  expect(listOverrideWarnings(report)).toEqual([
    'The setting threads is overridden by kvctl on a, c: it is "8", not "4". A restart discards the value.',
    'The setting threads is overridden by kvctl on b: it is "2", not "4". A restart discards the value.',
  ]);
});

test('a member that fails or does not respond is unknown, and hides no finding of another', async () => {
  const report = await read('member', { a: [threads('8')], b: new Error('timeout'), c: [] });
  expect(report.found).toMatchObject([{ nodes: ['a'] }]);
  expect(report.unknown.map(({ message }) => message)).toEqual([
    'Cannot tell whether a setting is overridden by kvctl on b: timeout.',
    'Cannot tell whether a setting is overridden by kvctl on d: the member does not respond.',
  ]);
  expect(report.queried).toEqual(['a', 'b', 'c']);
});

test('the first member that can tell answers for the cluster', async () => {
  const report = await read('cluster', { a: null, b: new Error('timeout'), c: [threads('8')], d: [] });
  expect(report).toMatchObject({ found: [{ nodes: ['a', 'b', 'c', 'd'] }], unknown: [] });
  expect(report.queried).toEqual(['a', 'b', 'c']);
});

test.each<[Record<string, Answer>, string]>([
  [{}, 'no member that can tell responds'],
  [{ a: null }, 'no member that can tell responds'],
  [{ a: new Error('denied'), b: new Error('timeout'), c: [] }, 'denied'],
])("the cluster's values are unknown after the answers %j", async (answers, because) => {
  expect(listOverrideWarnings(await read('cluster', answers))).toEqual([
    `Cannot tell whether a setting is overridden by kvctl in this cluster: ${because}.`,
  ]);
});

test.each([
  ['ldapQueryPassword', 'hunter2', 'hunter3'],
  ['ssl.keystore.key', 'hunter2', 'hunter3'],
  ['api_token', 'hunter2', 'hunter3'],
  ['archive_command', 'upload -p hunter2', 'true'],
  ['endpoint', 'none', 'https://hunter2@example.com'],
  ['options', 'password=1234', ''],
  ['seed', `hunter${'2'.repeat(40)}`, ''],
])('neither value of %s is shown', async (setting, value, configured) => {
  const report = await read('cluster', { a: [{ setting, value, configured }] });
  expect(report.found).toMatchObject([{ setting, value: null, configured: null }]);
  expect(JSON.stringify(report)).not.toContain('hunter');
});

test.each([
  ['key_cache_size', '64MiB'],
  ['retention.hours', 'retention.ms=1000'],
  ['default_keyspace_rf', '1'],
  ['compaction_throughput', '8MiB/s'],
  ['shared_preload_libraries', 'auto_explain, pg_stat_statements'],
])('the value of %s is shown', async (setting, value) => {
  const report = await read('cluster', { a: [{ setting, value, configured: '' }] });
  expect(report.found).toMatchObject([{ value, configured: '' }]);
});

test("a member's text cannot put a secret or a control character into a warning", async () => {
  const named = { ...threads('8'), setting: 'a\n\u001b[2Jb' };
  const report = await read('member', { a: [named], b: new Error('bad line password=hunter2') });
  expect(listOverrideWarnings(report).join()).not.toMatch(/hunter2|\p{Cc}/u);
});
