// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';

const script = join(import.meta.dirname, '../recipe/files/lib/etcd-configure');

/** Stubs for the shell functions that give etcd-configure the settings of a member of a new cluster. */
const told = `die() { echo "$*" >&2; exit 1; }
await_imds() { :; }
setting() { echo vol-1; }
required() { case $1 in node) echo kv-1 ;; members) echo kv-1=10.0.1.16 ;; volume) echo vol-1 ;; *) echo test ;; esac; }
take_secrets() { :; }
`;

/** The configuration that a member with this etcd would start with. `volume` lists the files on its data volume. */
function configured(version: string, volume: readonly string[] = []): unknown {
  const folder = mkdtempSync(join(tmpdir(), 'configure-'));
  try {
    for (const name of ['bin', 'data', 'run']) mkdirSync(join(folder, name));
    const files = {
      'metadata.sh': told,
      'service.sh': '',
      'ahead.sh': '',
      'service-address': '10.0.1.16\n',
      'etcd-version': `${version}\n`,
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    for (const file of volume) {
      mkdirSync(dirname(join(folder, 'data', file)), { recursive: true });
      writeFileSync(join(folder, 'data', file), '');
    }
    writeFileSync(join(folder, 'etcd-founded'), '#!/bin/sh\n', { mode: 0o755 });
    for (const name of ['install', 'chgrp', 'mountpoint'])
      writeFileSync(join(folder, 'bin', name), '#!/bin/sh\n', { mode: 0o755 });
    const text = readFileSync(script, 'utf8')
      .replaceAll(/\/usr\/lib\/moult|\/run\/moult/g, folder)
      .replaceAll('/run/etcd', join(folder, 'run'))
      .replaceAll('/var/lib/moult/data', join(folder, 'data'));
    const env = { PATH: `${join(folder, 'bin')}:${process.env['PATH'] ?? ''}` };
    const { stderr } = spawnSync('sh', ['-c', text], { encoding: 'utf8', env });
    expect(stderr).toBe('');
    return JSON.parse(readFileSync(join(folder, 'run/config.json'), 'utf8'));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

// Safety rule: the option name must match the version. etcd silently ignores obsolete options, so a member with corrupt data would join.
test.each(['3.4.23', '3.5.16'])('etcd %s checks for corruption before it joins', (version) => {
  expect(configured(version)).toMatchObject({ 'experimental-initial-corrupt-check': true });
});

test.each(['3.6.12', '3.7.1'])('etcd %s checks for corruption under the option’s new name', (version) => {
  const configuration = configured(version);
  expect(configuration).toMatchObject({ name: 'kv-1', 'feature-gates': 'InitialCorruptCheck=true' });
  expect(configuration).not.toHaveProperty('experimental-initial-corrupt-check');
});

const log = 'etcd/member/wal/0.wal';

test.each([
  ['at its first start', []],
  ['at later starts', [log, 'auto-compact']],
])('a member of a new cluster compacts %s', (_, volume) => {
  expect(configured('3.5.16', volume)).toMatchObject({
    'auto-compaction-mode': 'periodic',
    'auto-compaction-retention': '1h',
  });
});

// Safety rule: clients of an existing cluster may read old revisions.
test('a new image does not compact the history of an existing cluster', () => {
  expect(configured('3.5.16', [log])).not.toHaveProperty('auto-compaction-retention');
});
