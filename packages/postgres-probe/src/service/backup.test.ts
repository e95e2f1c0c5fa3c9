import type { LoadInput, OfflineLoader } from '@moult/service';
import { expect, test } from 'vitest';
import { postgresBackup } from './backup.js';

const names = ['db-1', 'db-2', 'db-3'];
const cluster = { nodes: names.map((name) => ({ name, serviceAddress: '10.0.0.1' })) } as never;
const loader = postgresBackup.loader as OfflineLoader;

test.each([
  ['the origin of a backup', { origin: 'db-2' }, 'db-2'],
  ['the first node of another cluster', { origin: 'other-2' }, 'db-1'],
  ['a node other than the survivor', { origin: 'db-1', survivor: 'db-1' }, 'db-2'],
])('only %s copies and recovers the database', (_, from, seed) => {
  const buildInput = (node: string): LoadInput => ({
    ...from,
    cluster,
    node,
    restore: 'r',
    ageMs: 0,
    volume: '/v',
    source: '/s',
  });
  expect(names.filter((node) => loader.selectData?.(buildInput(node)) !== undefined)).toEqual([seed]);
  expect(names.filter((node) => loader.script(buildInput(node)).includes('--single'))).toEqual([seed]);
});

test('point-in-time recovery conflicts with another archive, and with an old pgBackRest', () => {
  const { archive } = postgresBackup;
  expect(archive?.findConflict('15.18', ['archive_timeout'], 12)).toBeNull();
  expect(archive?.findConflict('17.12', ['Archive_Command'], 13)).toContain('Archive_Command');
  expect(archive?.findConflict('17.12', [], 12)).toContain('image.debian 13');
});

test('revoked logins are disabled before the first member starts', () => {
  const input = { cluster, node: 'db-1', restore: 'r', ageMs: 0, volume: '/v', source: '/s' };
  const revoking = { ...input, revokedLogins: ['shop.0a1b2c3d'] };
  const recovery = { folder: '/v/f', time: '', serviceVersion: '17.12' };
  for (const script of [
    loader.script(revoking),
    postgresBackup.archive?.buildLoadScript(revoking, recovery, true),
  ])
    expect(script).toMatch(/rolcanlogin = false.*shop\.0a1b2c3d.* \|\n.*--single/s);
  expect(loader.script(input)).not.toContain('rolcanlogin');
});
