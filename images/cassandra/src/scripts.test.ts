// @module-tag programs
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { RootFolder, runAsText } from '@moult/guest-files/internal/root-folder';
import { shellViolations } from '@moult/guest-files/shell-rules';
import { expect, onTestFinished, test } from 'vitest';

const recipe = join(import.meta.dirname, '../cluster');

/** Shell stubs that replace the instance metadata service, the secret store and the commands that need root. */
const guest = `die() { echo "$*" >&2; exit 1; }
await_imds() { :; }
setting() { cat "tags/$1" 2>/dev/null || :; }
required() { setting "$1"; }
take_secrets() { mkdir -p "$1"; echo '{"cluster":"c","rack":"z","seeds":["s"],"tokens":["1"]}' >"$1/ring-db-1"; }
install() { :; }
mountpoint() { :; }
chgrp() { :; }
`;

/** Runs a script on a node's files in a temporary folder, to which its absolute paths are redirected. */
function run(script: string, files: Readonly<Record<string, string>>, env: Record<string, string> = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'cassandra-node-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const read = (name: string): string =>
    readFileSync(join(recipe, 'files', name), 'utf8').replaceAll(
      /\/(usr|var)\/lib\/moult|\/run(\/moult)?|\/opt\/cassandra/g,
      folder,
    );
  const all = {
    'metadata.sh': guest,
    'ahead.sh': '',
    'service.sh': read('service.sh'),
    'service-address': '10.0.1.16',
    'data/identity': '',
    'tags/node': 'db-1',
    'tags/volume': 'vol-1',
    version: '5.0.9',
    ...files,
  };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  const { status } = spawnSync('sh', ['-c', read(script)], { cwd: folder, env: { ...process.env, ...env } });
  return { status, folder };
}

const newCluster = { 'tags/initialise': 'vol-1' };
const data = { 'data/cassandra/data/system/file': '' };

test.each([
  [
    { 'synced-writes.json': readFileSync(join(recipe, 'files/synced-writes.json'), 'utf8') },
    ['batch', undefined],
  ],
  [{}, ['periodic', '10000ms']],
])('the commit log is synced before a write is acknowledged only with its file (%#)', (files, expected) => {
  const { folder } = run('cassandra-configure', { ...data, ...files });
  const config = JSON.parse(readFileSync(join(folder, 'cassandra/cassandra.yaml'), 'utf8')) as Record<
    string,
    string
  >;
  expect([config['commitlog_sync'], config['commitlog_sync_period']]).toEqual(expected);
});
const step = (from: string, to: string) => ({ ...data, 'data/version': from, version: to });

test.each([
  ['with data starts', data, 0],
  ['without data starts in a new cluster', newCluster, 0],
  ['without data is refused in an existing cluster', {}, 1],
  ['that was wiped is refused despite the tag', { ...newCluster, 'data/founded': '' }, 1],
  ['that drained goes from 4.1 to 5.0', step('4.1.10', '5.0.9+cassandra-4'), 0],
  ['does not skip a mode', step('4.1.10', '5.0.9+upgrading'), 1],
  ['that did not drain restarts within its series', { ...step('5.0.8', '5.0.9'), 'data/undrained': '' }, 0],
  ['returns from CASSANDRA_4 to 4.1', step('5.0.9+cassandra-4', '4.1.10'), 0],
  ['does not return from UPGRADING', step('5.0.9+upgrading', '5.0.9+cassandra-4'), 1],
  ['returns from NONE to UPGRADING', step('5.0.9', '5.0.9+upgrading'), 0],
])('a node %s', (_what, files, status) => {
  expect(run('cassandra-configure', files).status).toBe(status);
});

test.each([
  ['4.1.10', undefined],
  ['5.0.9+cassandra-4', 'CASSANDRA_4'],
  ['5.0.9+upgrading', 'UPGRADING'],
  ['5.0.9', 'NONE'],
])('%s has the storage compatibility mode %s', (version, mode) => {
  const { folder } = run('cassandra-configure', { ...data, version });
  const config = JSON.parse(readFileSync(join(folder, 'cassandra/cassandra.yaml'), 'utf8')) as Record<
    string,
    unknown
  >;
  expect(config['storage_compatibility_mode']).toBe(mode);
});

test.each([
  ['success', '143', false],
  ['timeout', 'KILL', true],
])(
  'after the result %s with the status %s, the volume is marked as undrained: %s',
  (result, status, isMarked) => {
    const { folder } = run(
      'cassandra-stopped',
      { 'data/undrained': '' },
      { SERVICE_RESULT: result, EXIT_STATUS: status },
    );
    expect(existsSync(join(folder, 'data/undrained'))).toBe(isMarked);
  },
);

test.each([
  ['5.0.9+cassandra-4', { 'data/undrained': '' }, true],
  ['5.0.9+cassandra-4', {}, false],
  ['4.1.10', { 'data/undrained': '' }, false],
])('after %s with %j, 4.1 skips unreadable entries of the commit log: %s', (from, files, skips) => {
  const { folder } = run('cassandra-configure', { ...step(from, '4.1.10'), ...files });
  expect(readFileSync(join(folder, 'cassandra/jvm.options'), 'utf8').includes('ignorereplayerrors')).toBe(
    skips,
  );
});

const scripts = readdirSync(recipe, { recursive: true, encoding: 'utf8' }).filter((name) =>
  /(\.sh|-settings|nodetool|cassandra-\w+)$/.test(name),
);

test.each(scripts)('%s follows the rules for shell scripts', (name) => {
  expect(shellViolations(join(recipe, name))).toEqual([]);
});

test('root runs nodetool as cassandra, with its history outside the data directory', () => {
  const folder = mkdtempSync(join(tmpdir(), 'cassandra-node-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const root = new RootFolder(folder);
  writeFileSync(join(folder, 'run-as'), runAsText, { mode: 0o755 });
  writeFileSync(join(folder, 'bin/java'), '#!/bin/sh\necho "$RUNS_AS $*"\n', { mode: 0o755 });
  const script = readFileSync(join(recipe, 'files/nodetool'), 'utf8').replaceAll('/usr/lib/moult', folder);
  expect(root.run('sh', ['-c', script, 'nodetool', 'status']).stdout).toMatch(
    /^cassandra -Duser.home=\/var\/cache\/cassandra .*NodeTool status\n$/,
  );
});
