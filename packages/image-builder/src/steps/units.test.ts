// @module-tag programs
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { unitsOf, unitsScript } from './units.js';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'units-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

/** Runs the unit check with these systemd states for `wait.service`, alongside one healthy unit. */
function said(load: string, file: string): { readonly status: number | null; readonly stdout: string } {
  const systemctl = `#!/bin/sh
case "$*" in
'show -p LoadState --value wait.service') echo '${load}' ;;
'show -p UnitFileState --value wait.service') echo '${file}' ;;
'show -p LoadState --value data.service') echo loaded ;;
'show -p UnitFileState --value data.service') echo static ;;
esac
`;
  writeFileSync(join(folder, 'systemctl'), systemctl, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const input = unitsScript(['data.service', 'wait.service']);
  const { status, stdout } = spawnSync('sh', ['-s'], { input, encoding: 'utf8', env });
  return { status, stdout };
}

test('units pass if they are loaded, and enabled when they have an [Install] section', () => {
  expect(said('loaded', 'enabled')).toEqual({ status: 0, stdout: '' });
  expect(said('loaded', 'static')).toEqual({ status: 0, stdout: '' });
});

// Safety rule: without the unit that waits for the data volume, an instance boots normally but never rejoins the cluster after a reboot.
test.each([
  ['not-found', '', 'wait.service cannot be started: it is not-found\n'],
  ['masked', 'masked', 'wait.service cannot be started: it is masked\n'],
  ['', '', 'wait.service cannot be started: it is unknown\n'],
  ['loaded', 'disabled', 'wait.service is disabled, though it says what is to start it\n'],
])('a unit that is "%s" and "%s" refuses the image, and is named', (load, file, stdout) => {
  expect(said(load, file)).toEqual({ status: 1, stdout });
});

test("a definition's units are its files in systemd's directories, except templates and drop-ins", () => {
  const places = [
    '/etc/systemd/system/a.service',
    '/usr/lib/systemd/system/b.timer',
    '/etc/systemd/system/c@.service',
    '/etc/systemd/system/d.service.d/e.conf',
    '/opt/f.service',
  ];
  const files = places.map((to) => ({ from: 'x', to, mode: 0o644, owner: 'root:root' }));
  expect(unitsOf({ files })).toEqual(['a.service', 'b.timer']);
});
