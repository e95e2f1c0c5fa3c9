// @module-tag programs
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { withLeaveCommand } from '../leave-command.js';
import { mountScript } from './mount.js';
import { startScript } from './start.js';
import { statusScript } from './status.js';
import { stopScript } from './stop.js';

let folder: string;
const at = (path: string): string => join(folder, path);
const read = (path: string): string => (existsSync(at(path)) ? readFileSync(at(path), 'utf8') : '');
const dropIn = 'etc/systemd/system/kv.service.d/moult-data-volume.conf';

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'data-guard-'));
  for (const name of ['bin', 'data', 'etc', 'hidden/data', 'unit']) mkdirSync(at(name), { recursive: true });
  writeFileSync(at('etc/fstab'), '');
  writeFileSync(at('nvme-Amazon_Elastic_Block_Store_vol1'), '');
  setUnit({ LoadState: 'loaded', ActiveState: 'inactive', SubState: 'dead' });
});
afterEach(() => rmSync(folder, { recursive: true }));

function setUnit(properties: Readonly<Record<string, string>>): void {
  for (const [name, value] of Object.entries(properties)) writeFileSync(at(`unit/${name}`), value);
}

/** Writes a file of this age to the data directory on the root volume. */
function writeOnRoot(ageSeconds: number): void {
  const time = Date.now() / 1000 - ageSeconds;
  writeFileSync(at('hidden/data/wal'), 'entries');
  utimesSync(at('hidden/data/wal'), time, time);
}

/**
 * Runs a script on a simulated machine that booted a minute ago and has systemd 219. The folder `hidden` holds the root volume's files that
 * the data volume's mount covers.
 */
function run(
  script: string,
  ...more: readonly string[]
): { readonly answer: unknown; readonly stderr: string } {
  const programs = {
    systemctl: `case "$*" in
*--value*) exit 1 ;;
*UserspaceTimestampMonotonic) echo UserspaceTimestampMonotonic=40000000 ;;
show*) echo "$3=$(cat ${at('unit')}/$3 2>/dev/null)" ;;
stop*) echo inactive >${at('unit/ActiveState')}; echo stop >>${at('calls')} ;;
*) echo "$1" >>${at('calls')} ;;
esac`,
    findmnt: `if [ -e ${at('mounted')} ]; then echo ${at('data')}; else echo /; fi`,
    lsblk: ':',
    blkid: 'echo uuid-1',
    mount: `[ "$1" = -n ] || : >${at('mounted')}`,
    unshare: 'shift; exec "$@"',
    journalctl: `echo 'cannot read "kv.env"'`,
    sleep: ':',
    'systemd-escape': 'echo data.mount',
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(at(`bin/${name}`), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  writeFileSync(at('uptime'), '100.5 0\n');
  const local = script
    .replaceAll('"/tmp/$2"', `"${at('hidden')}/$2"`)
    .replaceAll('/etc/', `${at('etc')}/`)
    .replaceAll('/proc/uptime', at('uptime'))
    .replaceAll('/dev/disk/by-id', folder);
  const env = { PATH: `${at('bin')}:${process.env['PATH'] ?? ''}` };
  const args = ['-c', local, 'script', 'kv', at('data'), 'vol-1', at('data'), ...more];
  const { stdout, stderr } = spawnSync('sh', args, { encoding: 'utf8', env });
  return { answer: stdout === '' ? null : JSON.parse(stdout), stderr };
}

const status = (attachedAt = ''): unknown => run(statusScript, attachedAt).answer;
const mount = (): unknown => run(mountScript, 'uuid-1', 'xfs', 'nofail').answer;

describe('on systemd 219', () => {
  test('a stopped service is seen as stopped', () => {
    setUnit({ ActiveState: 'active' });
    expect(run(stopScript).answer).toEqual({ kind: 'done' });
    expect(status()).toMatchObject({ service: 'stopped' });
  });

  test('a unit that runs consul leave is not stopped', () => {
    setUnit({ ActiveState: 'active', ExecStop: '{ path=/usr/bin/consul ; argv[]=consul leave }' });
    expect(run(withLeaveCommand(stopScript, ['consul', 'leave'])).answer).toMatchObject({ kind: 'refused' });
  });

  test.each([
    [['ledger', "it's gone"], 'refused'],
    [['ledger', '*'], 'done'],
    [[], 'done'],
  ])('with the leave command %j, stopping is %s', (words, kind) => {
    setUnit({ ActiveState: 'active', ExecStop: "{ argv[]=ledger --now it's gone }" });
    expect(run(withLeaveCommand(stopScript, words)).answer).toMatchObject({ kind });
  });

  test('an empty state is an error', () => {
    setUnit({ ActiveState: '' });
    expect(run(statusScript)).toEqual({
      answer: null,
      stderr: 'systemctl reports no state for kv.service\n',
    });
  });
});

test.each([
  ['timeout', true],
  ['exit-code', undefined],
])('a service that stopped with the result %s was killed: %s', (Result, killed) => {
  setUnit({ ActiveState: 'failed', Result });
  expect((status() as { killed?: true }).killed).toBe(killed);
});

test('the old root gets the dependency before its service stops, because a rollback boots it again', () => {
  setUnit({ ActiveState: 'active' });
  writeFileSync(at('mounted'), '');
  run(stopScript, 'uuid-1', 'xfs', 'nofail');
  expect(read('etc/fstab')).toContain(`UUID=uuid-1 ${at('data')} xfs nofail`);
  expect(read(dropIn)).toContain(`ConditionPathIsMountPoint=${at('data')}`);
  expect(read('calls')).toBe('daemon-reload\nstop\n');
});

describe('an empty start', () => {
  test('is reported, also after the data volume was mounted over it', () => {
    writeOnRoot(30);
    expect(status()).toMatchObject({ dataOn: 'root', startedEmpty: true });
    writeFileSync(at('mounted'), '');
    expect(status()).toMatchObject({ dataOn: 'vol-1', startedEmpty: true });
  });

  test('is reported after a reboot', () => {
    writeOnRoot(600);
    expect(status(String(Math.floor(Date.now() / 1000) - 700))).toMatchObject({ startedEmpty: true });
  });

  test('is not inferred from files of the image, the real data, or a unit that waits', () => {
    writeOnRoot(600);
    writeFileSync(at('data/wal'), 'entries');
    setUnit({ ActiveState: 'activating', SubState: 'start-pre' });
    expect(status()).toEqual(expect.not.objectContaining({ startedEmpty: true }));
    expect(status()).toMatchObject({ service: 'running' });
  });

  test('is not inferred from files of another user', () => {
    writeOnRoot(30);
    setUnit({ User: 'nobody' });
    expect(status()).not.toHaveProperty('startedEmpty');
  });

  test('is stopped, and never mounted over', () => {
    writeOnRoot(30);
    setUnit({ ActiveState: 'active' });
    expect(mount()).toMatchObject({ kind: 'again' });
    expect([read('calls'), existsSync(at('mounted'))]).toEqual(['stop\n', false]);
  });
});

test('writes to the data volume count from the attachment of the root, and a change of owner does not', () => {
  const now = Math.floor(Date.now() / 1000);
  writeFileSync(at('data/wal'), 'entries');
  // Like chown, `utimes` sets the file's ctime to now while its modification time stays in the past.
  utimesSync(at('data/wal'), now - 600, now - 600);
  expect(status(String(now - 700))).not.toHaveProperty('dataWritten');
  writeFileSync(at('mounted'), '');
  expect(status(String(now - 700))).toMatchObject({ dataWritten: 'yes' });
  expect(status(String(now - 500))).toMatchObject({ dataWritten: 'no' });
  expect(status()).not.toHaveProperty('dataWritten');
});

describe('the service depends on the mount at later boots', () => {
  test.each(['Moult', 'user data'])('if %s mounted the volume', (who) => {
    if (who === 'user data') writeFileSync(at('mounted'), '');
    expect(status()).toMatchObject({ mountDependency: 'missing' });
    expect([mount(), mount()]).toEqual([{ kind: 'done' }, { kind: 'done' }]);
    expect(read('etc/fstab').trim()).toBe(`UUID=uuid-1 ${at('data')} xfs nofail 0 2`);
    expect(read(dropIn)).toBe(
      `[Unit]\nRequiresMountsFor=${at('data')}\nConditionPathIsMountPoint=${at('data')}\n`,
    );
    expect(status()).not.toHaveProperty('mountDependency');
  });

  test('without an fstab line if a mount unit exists', () => {
    setUnit({ FragmentPath: '/usr/lib/systemd/system/data.mount' });
    expect(mount()).toEqual({ kind: 'done' });
    expect([read('etc/fstab'), existsSync(at(dropIn))]).toEqual(['', true]);
  });
});

describe('a restart loop', () => {
  test.each([
    ['0', 'restarting'],
    ['2', 'failed'],
    ['', 'failed'],
  ])('with NRestarts=%s is reported as %s, with the log', (NRestarts, kind) => {
    setUnit({ ActiveState: 'activating', SubState: 'auto-restart', NRestarts });
    expect(status()).toMatchObject({ service: 'running', crash: { kind, log: 'cannot read "kv.env"' } });
  });

  test('fails the start', { timeout: 30_000 }, () => {
    writeFileSync(at('mounted'), '');
    setUnit({ ActiveState: 'activating', SubState: 'auto-restart' });
    expect(run(startScript).answer).toEqual({
      kind: 'refused',
      because: 'kv did not start: cannot read "kv.env"',
    });
  });
});
