import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { shippedDescriptions } from '../files.js';
import { described, ledger, parsed } from '../test-support/ledger.js';
import { loadDescription } from './load.js';
import { descriptionJsonSchema } from './schema.js';

const text = stringify(ledger);
const nextLine = text.split('\n').length;
const lineOf = (start: string): number =>
  text.split('\n').findIndex((line) => line.trim().startsWith(start)) + 1;

test('the shipped descriptions are valid', async () => {
  const all = await Promise.all(shippedDescriptions().map(loadDescription));
  expect(all.map(({ name }) => name)).toEqual([
    'kafka',
    'nomad',
    'opensearch',
    'valkey',
    'vault',
    'zookeeper',
  ]);
});

test('the JSON Schema describes every key, and refuses others', () => {
  const { properties, ...schema } = descriptionJsonSchema() as {
    properties: Record<string, { description?: string }>;
  };
  expect(schema).toMatchObject({
    additionalProperties: false,
    required: expect.arrayContaining(['ask', 'healthy']) as unknown,
  });
  expect(Object.keys(properties).filter((key) => properties[key]?.description === undefined)).toEqual([]);
});

describe('files in different encodings and layouts', () => {
  test.each([
    ['a byte-order mark', `\uFEFF${text}`],
    ['CRLF', text.replaceAll('\n', '\r\n')],
    ['CR', text.replaceAll('\n', '\r')],
    ['UTF-16', Buffer.from(`\uFEFF${text}`, 'utf16le')],
    ['comments and tabs after a colon', `---\n# ours\n${text.replace('version: ', 'version:\t')}`],
    ['JSON', JSON.stringify(ledger)],
    ['a placeholder without quotes', text.replace('"{secret.LEDGER_TOKEN}"', '{secret.LEDGER_TOKEN}')],
  ])('%s gives the same digest', (_, content) => {
    expect(parsed(content).digest).toBe(described().digest);
  });

  test('role names do not change the digest', () => {
    expect(described({ roleNames: { leader: 'active', follower: 'standby' } }).digest).toBe(
      described().digest,
    );
  });

  test('another value gives another digest', () => {
    expect(described({ electionTimeout: '3s' }).digest).not.toBe(described().digest);
  });

  test.each(['1.10', '007', '1e3', '12345678901234567890'])('%s stays as it is written', (value) => {
    expect(parsed(text.replace('status.ok: true', `status.ok: ${value}`)).description.healthy).toEqual([
      { 'status.ok': value },
    ]);
  });

  test.each([
    ['a tab as indentation', text.replace('  process', '\tprocess'), /:2: Tabs/],
    ['a repeated key', `${text}version: a.b\n`, `:${String(nextLine)}: Map keys must be unique`],
    ['an unknown key', `${text}helthy: []\n`, `:${String(nextLine)}: helthy: unknown key`],
    ['a second document', `${text}---\na: 1\n`, 'one YAML document'],
    ['an alias', `${text}cautions: [&a x, *a]\n`, `:${String(nextLine)}: aliases`],
    [
      'a number as a step',
      text.replace('1.9 -> 1.10', '1.10'),
      `:${String(lineOf('- 1.9'))}: upgrades.0: must be a step`,
    ],
    [
      'a duration without a unit',
      text.replace(': 2s', ': 2'),
      `:${String(lineOf('electionTimeout'))}: electionTimeout: must be a duration`,
    ],
    ['an empty file', '', 'ledger.moult.yaml:1: the file:'],
    ['more than 128 KiB', `${text}#${'x'.repeat(131_072)}`, 'larger than 128 KiB'],
    ['deep nesting', `${text}cautions: ${'['.repeat(13)}${']'.repeat(13)}`, 'deeper than 12 levels'],
    ['very deep nesting', `a: ${'['.repeat(5_000)}${']'.repeat(5_000)}`, 'deeper than 12 levels'],
  ])('%s is refused', (_, content, message) => {
    expect(() => parsed(content)).toThrow(message);
  });
});

test.each([
  [{ version: undefined }, 'version: is missing'],
  [{ version: 'state.version' }, '"ask" defines no call named state'],
  [{ healthy: [{}] }, 'must have a condition'],
  [{ healthy: [{ 'status ok': true }] }, 'must be a path'],
  [{ healthy: [{ 'constructor.name': 'Object' }] }, '"ask" defines no call named constructor'],
  [{ ask: { status: { put: '/status' } } }, 'ask.status.put: unknown key'],
  [{ ask: { status: { run: 'ledgerctl status | jq .' } } }, 'must be a list of arguments'],
  [{ ask: { status: { get: '/a', run: ['b'] } } }, 'exactly one of'],
  [{ ask: { status: { get: '/a', status: [200, 307] } } }, 'redirect'],
  [{ ask: { status: { program: 'ctl', run: ['b'] } } }, '"programs" has no entry ctl'],
  [{ ask: { status: { get: '/a?to={to}' } } }, '{to} is not a valid placeholder here'],
  [{ ask: { status: { run: ['ctl', '--token={secret.T}'] } } }, 'a secret may appear only'],
  [{ ask: { status: { get: '/a?token={secret.T}' } } }, 'a secret may appear only'],
  [{ programs: { ctl: { run: ['ctl', '{secret.T}'] } } }, 'a secret may appear only'],
  [{ handOver: { put: '/lead?to={To}' } }, '{To} is not a valid placeholder here'],
  [{ http: { headers: { Token: '{secret.A-B}' } } }, '{secret.A-B} is not a valid placeholder here'],
  [{ member: undefined }, 'give member, or list it here'],
  [{ unproved: ['same'] }, 'same is defined'],
  [{ marker: { ...ledger.marker, write: { put: '/marker' } } }, 'must write {marker}'],
  [{ snapshot: { run: ['ctl', 'save'], inspect: 'gzip' } }, 'gzip needs a download'],
])('%j is refused', (changes, message) => {
  expect(() => described(changes)).toThrow(message);
});
