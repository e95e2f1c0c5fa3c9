// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { digests } from './digests.js';

function createSnapshot() {
  // Direct I/O needs a disk, and /tmp may be in memory.
  const source = mkdtempSync('/var/tmp/cassandra-digests-');
  onTestFinished(() => rmSync(source, { recursive: true }));
  const addSstable = (table: string, content: string, original = content) => {
    const folder = join(source, 'cassandra/data', table);
    mkdirSync(folder, { recursive: true });
    writeFileSync(join(folder, 'oa-1-big-Data.db'), content);
    writeFileSync(join(folder, 'oa-1-big-Digest.crc32'), String(crc32(original)));
    return join(folder, 'oa-1-big-Data.db');
  };
  const check = () => {
    const { status, stdout } = spawnSync('sh', ['-euc', digests.buildSourceScript(source)], {
      encoding: 'utf8',
    });
    return { status, stdout };
  };
  return { addSstable, check };
}

test('only the tables with an SSTable that differs from its digest are named', () => {
  const { addSstable, check } = createSnapshot();
  addSstable('shop/orders-1a', 'intact');
  expect(check()).toEqual({ status: 0, stdout: '' });
  addSstable('shop/items-2b', 'chanGed', 'changed');
  addSstable('shop/orders-1a/snapshots/old', 'chanGed', 'changed');
  addSstable('shop/users-3c/.by_name', 'chanGed', 'changed');
  expect(check()).toEqual({ status: 0, stdout: 'shop.items\nshop.users\n' });
});

test('an SSTable that cannot be read fails the check, and does not count as damaged', () => {
  const { addSstable, check } = createSnapshot();
  const file = addSstable('shop/orders-1a', 'intact');
  rmSync(file);
  expect(check()).toEqual({ status: 0, stdout: '' });
  mkdirSync(file);
  expect(check()).toEqual({ status: 1, stdout: '' });
});
