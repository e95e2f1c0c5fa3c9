import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { floorTable, versionTable } from '@moult/member-probe/internal';
import { expect, test } from 'vitest';
import { knowsLogin } from '../access/demand-login.js';
import { etcd } from '../service/index.js';
import { stops, versionFloors, versionRows } from './rows.js';

const document = join(import.meta.dirname, '../../docs/versions.md');

test('the tables of versions in the documents are those in the code', async () => {
  const cells = (table: string): readonly string[] =>
    table
      .split('\n')
      .filter((line) => line.startsWith('|'))
      .map((line) => line.replace(/[ -]+/g, ' '));
  const tables = [versionTable(versionRows), floorTable(versionFloors)];
  expect(cells(await readFile(document, 'utf8'))).toEqual(cells(tables.join('\n')));
});

test('authentication is supported since the version in the table', () => {
  expect(['3.4.999', versionFloors.login.since].map(knowsLogin)).toEqual([false, true]);
});

test('the documents name every version that an upgrade stops at', async () => {
  const [last, ...others] = Object.values(stops).reverse();
  const named = `${others.reverse().join(', ')} or ${String(last)}`;
  expect(await readFile(document, 'utf8')).toContain(`A refused step names the next version: ${named}, `);
});

test('the service names the versions that can damage data, and a safe one of the same series', () => {
  const damaging = ['3.4.23', '3.5.2', '3.5.16', '3.5.22', '3.6.4'];
  const replacements = damaging.map((version) => etcd.findDataDamage?.(version)?.instead);
  expect(replacements).toEqual(['3.4.45', '3.5.36', '3.5.36', '3.5.36', '3.6.18']);
  const safe = [...Object.values(stops), '3.5.23', '3.7.0'];
  expect(safe.filter((version) => etcd.findDataDamage?.(version) !== undefined)).toEqual([]);
});
