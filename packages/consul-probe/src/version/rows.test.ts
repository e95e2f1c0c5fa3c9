import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { floorTable, versionTable } from '@moult/member-probe/internal';
import { expect, test } from 'vitest';
import { demandToken } from '../access/demand-token.js';
import { serverSecretNames } from '../access/secrets.js';
import { consulRules } from '../driver/rules.js';
import { longTermStops, stops, versionFloors, versionRows } from './rows.js';

const document = join(import.meta.dirname, '../../docs/versions.md');

const cells = (table: string): readonly string[] =>
  table
    .split('\n')
    .filter((line) => line.startsWith('|'))
    .map((line) => line.replace(/[ -]+/g, ' '));

test('the tables of versions in the documents are those in the code', async () => {
  const refused = versionRows.filter(({ ruling }) => ruling === 'refused');
  const tables = [versionTable(refused), floorTable(versionFloors)];
  expect(cells(await readFile(document, 'utf8'))).toEqual(cells(tables.join('\n')));
});

test('the documents name every version that an upgrade stops at', async () => {
  const text = await readFile(document, 'utf8');
  expect(text).toContain(`A refused step names the next version: ${Object.values(stops).join(', ')}. `);
  expect(text).toContain(`: ${Object.values(longTermStops).join(', ')}. One step leads `);
});

const patchBefore = '1.14.999';

test('the leader hands over since the version in the table', () => {
  const leadership = (version: string): string =>
    consulRules({ version, electionTimeoutMs: 1_000 }).traits.leadership;
  const { since } = versionFloors.handsOver;
  expect([leadership(patchBefore), leadership(since)]).toEqual(['election', 'transfer']);
});

test('ACLs can be enabled on a running cluster since the version in the table', async () => {
  const begin = async (version: string): Promise<string> => {
    const values = new Map<string, string>([[serverSecretNames.mode, 'off']]);
    const store = {
      list: () => Promise.resolve([...values.keys()]),
      read: () => Promise.resolve(values),
      ensure: () => Promise.reject(new Error('nothing is made yet')),
      replace: (name: string, value: string) => Promise.resolve(void values.set(name, value)),
      delete: () => Promise.reject(new Error('nothing is deleted')),
    };
    const place = {
      servers: ['consul-1'],
      acl: () => Promise.reject(new Error('no server is asked')),
      version: () => Promise.resolve(version),
      secrets: store,
      operators: store,
    };
    return (await demandToken(place, 'now')).kind;
  };
  const { since } = versionFloors.beginsTokens;
  expect([await begin(patchBefore), await begin(since)]).toEqual(['too-old', 'not-read']);
});
