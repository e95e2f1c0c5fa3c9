// @module-tag programs
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';

const script = join(import.meta.dirname, '../node/files/lib/await-ground');

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'await-ground-'));
  const text = readFileSync(script, 'utf8').replaceAll(/\/(usr\/lib|run)\/moult/g, folder);
  // The test uses a regular file in place of the block device.
  put('await-ground', text.replace('-b "$device"', '-e "$device"'));
  put('service.sh', 'service=kv; ask_keeps_data() { keeps_data=yes; }');
  put('metadata.bash', 'pause() { [ "$looks" -lt 3 ] || touch volume; }');
  put('ahead.sh', 'fetch_ahead() { echo "fetched ahead"; }');
  put('systemctl', '#!/bin/sh\necho "$*"');
  put('service-address', '10.0.0.16');
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function put(name: string, text: string): void {
  writeFileSync(join(folder, name), `${text}\n`, { mode: 0o755 });
}

/**
 * Runs the boot script `await-ground`, which waits for the data volume; here it appears after three polls. `blkid` is that command's exit
 * code, and `initialise` the instance's setting of that name.
 */
function awaited({ blkid, initialise }: { readonly blkid: number; readonly initialise: string }): string {
  put('blkid', `#!/bin/sh\nexit ${String(blkid)}`);
  const setting = `case $1 in volume) echo vol-1 ;; initialise) echo "${initialise}" ;; esac`;
  const device = `volume_device() { echo "${folder}/volume"; }`;
  put('metadata.sh', `await_imds() { :; }; say() { echo "$*"; }; setting() { ${setting}; }; ${device}`);
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  return execFileSync('bash', [join(folder, 'await-ground')], { cwd: folder, env, encoding: 'utf8' });
}

const waits = 'waiting for the data volume and the service address\nfetched ahead\n';
const starts = 'start --no-block kv.service\n';

test('a service starts when its volume is attached, and its secrets are prefetched once', () => {
  expect(awaited({ blkid: 0, initialise: '' })).toBe(waits + starts);
});

test('on an empty volume the service starts only with the initialise tag', () => {
  expect(awaited({ blkid: 2, initialise: 'vol-1' })).toBe(waits + starts);
  rmSync(join(folder, 'volume'));
  expect(awaited({ blkid: 2, initialise: 'vol-2' })).toBe(
    `${waits}vol-1 has no file system and is not named as one to initialise: whoever names it starts kv\n`,
  );
});

test('an unreadable volume is not treated as empty, so that moult-data.service reports the error', () => {
  expect(awaited({ blkid: 4, initialise: '' })).toBe(waits + starts);
});
