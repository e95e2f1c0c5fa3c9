import { expect, test } from 'vitest';
import { archiveMonitor } from './archive-state.js';

const state = JSON.stringify({
  at: 9,
  stanza: 'own',
  isEnabled: true,
  failedFile: null,
  lastArchivedAt: 8,
  backlog: { files: 0, since: null },
  backupFailure: null,
});
const listStanzas = (name: string, code = 0): string => JSON.stringify([{ name, code, ends: [2, 5] }]);
const ranges = '{"ranges":[{"from":3,"to":8}],"hole":null}';

test.each([
  [
    'a current image',
    [listStanzas('own'), ranges],
    5_000,
    { ranges: [{ from: 3_000, to: 8_000 }], hole: null },
  ],
  ['an older image', [listStanzas('own')], 5_000, 'unsupported'],
  ['backups of an earlier history', [listStanzas('old')], null, 'unsupported'],
  ['a failed listing of the WAL', [listStanzas('own'), 'failed'], 5_000, 'unreadable'],
  ['an unreadable archive', [listStanzas('own', 99), 'failed'], 'unreadable', 'unreadable'],
  ['a timeout', [], 'unreadable', 'unreadable'],
])('the state of the archive with %s', (_, lines, baseBackupAt, coverage) => {
  expect(archiveMonitor.parse([state, ...lines, ''].join('\n'))).toMatchObject({
    at: 9_000,
    baseBackupAt,
    coverage,
  });
});

test('a standby reports no state', () => {
  expect(archiveMonitor.parse('')).toBeNull();
});
