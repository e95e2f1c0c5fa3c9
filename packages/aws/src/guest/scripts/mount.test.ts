// @module-tag programs
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dataPath } from '../protocol.js';
import { mountScript } from './mount.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'mount-script-'));
  mkdirSync(join(folder, 'data'));
  writeFileSync(join(folder, 'nvme-Amazon_Elastic_Block_Store_vol1'), '');
});
afterEach(() => rmSync(folder, { recursive: true }));

/**
 * Runs the script against a unit that reports these states, one per query. The last one repeats until the unit is started, which mounts the
 * volume if it is `mountable`. Starting a unit that is already activating has no effect.
 */
function answered(
  states: readonly string[],
  mountable: 'mountable' | 'refused' = 'mountable',
  user = userInfo().username,
): string {
  const started =
    mountable === 'mountable'
      ? `echo active >${folder}/states; echo node=kv-1 >${folder}/data/identity; : >${folder}/mounted`
      : `echo failed >${folder}/states`;
  writeFileSync(join(folder, 'states'), `${states.join('\n')}\n`);
  const programs = {
    curl: 'case "$*" in *PUT*) echo token ;; *) cat >/dev/null; echo vol-1 200 ;; esac',
    jq: 'echo "$4 $7"',
    journalctl: 'echo its last words',
    mountpoint: `[ -e ${folder}/mounted ]`,
    chown: `echo "$*" >>${folder}/given`,
    systemctl: `case "$*" in
'show -p User --value kv.service') echo ${user} ;;
show*) head -n 1 ${folder}/states; [ "$(wc -l <${folder}/states)" -eq 1 ] || sed -i 1d ${folder}/states ;;
reset-failed*) : ;;
start*) [ "$(head -n 1 ${folder}/states)" = activating ] || { ${started}; } ;;
esac`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  const script = mountScript
    .replaceAll(dataPath, join(folder, 'data'))
    .replaceAll('/dev/disk/by-id', folder)
    .replaceAll('[ -b ', '[ -e ');
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const args = ['-c', script, 'mount', 'vol-1', 'kv-1', 'if-blank', 'kv'];
  return spawnSync('sh', args, { encoding: 'utf8', env }).stdout.trim();
}

test('a volume is mounted by the image’s own unit', () => {
  expect(answered(['inactive'])).toBe('done');
});

test('a mount that the image started before it saw the permission to format does not count', () => {
  expect(answered(['activating', 'activating', 'failed'])).toBe('done');
});

test('a volume that was mounted a moment ago, and has no identity yet, is waited for', () => {
  writeFileSync(join(folder, 'mounted'), '');
  expect(answered(['activating', 'activating', 'active'])).toBe('done');
});

test('a volume that never gets an identity is refused', () => {
  writeFileSync(join(folder, 'mounted'), '');
  expect(answered(['active'])).toMatch(/^refused what is mounted at .* belongs to an unknown owner$/);
});

test('a mount that fails after the permission was seen is refused with its log', () => {
  expect(answered(['inactive'], 'refused')).toBe('refused vol-1 was not mounted: its last words');
});

/** Creates service data that is owned by the user running this test. */
const plantData = (): string => {
  const data = join(folder, 'data/kv');
  mkdirSync(join(data, 'raft'), { recursive: true });
  writeFileSync(join(data, 'raft/raft.db'), '');
  return data;
};

const given = (): string =>
  existsSync(join(folder, 'given')) ? readFileSync(join(folder, 'given'), 'utf8') : '';

// Safety rule: the service's user id can differ between images. Without a change of owner, the upgraded node and its rollback would fail
// with "permission denied".
test('data owned by another user id is given to this instance’s service user', () => {
  const data = plantData();
  expect(answered(['inactive'], 'mountable', 'daemon')).toBe('done');
  expect(given()).toBe(`-R daemon:daemon ${data}\n`);
  // The data's owner is also changed if the image has already mounted the volume.
  expect(answered(['active'], 'mountable', 'daemon')).toBe('done');
  expect(given()).toBe(`-R daemon:daemon ${data}\n`.repeat(2));
});

test('ownership is unchanged if it is already right, or if the service has no user', () => {
  plantData();
  expect(answered(['inactive'])).toBe('done');
  expect(answered(['active'], 'mountable', '')).toBe('done');
  expect(given()).toBe('');
});
