// @module-tag programs
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { dataPath, guestStatusSchema, type GuestStatus } from '../protocol.js';
import { statusScript } from './status.js';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'status-script-'));
  mkdirSync(join(folder, 'data/demo'), { recursive: true });
  writeFileSync(join(folder, 'data/demo/raft.db'), '');
  mkdirSync(join(folder, 'eth0'));
  writeFileSync(join(folder, 'eth0/address'), '02:00:00:00:00:05\n');
});
afterEach(() => rmSync(folder, { recursive: true }));

/** A fake metadata service that accepts one token, and logs every request and login. */
const metadataService = (): string => `case "$*" in
*PUT*) echo login >>${folder}/asked; echo good ;;
*) echo question >>${folder}/asked; grep -q ': good"' && printf '10.0.1.5\\n10.0.1.77' ;;
esac`;

const df = (...lines: readonly string[]): string =>
  `printf '%s\\n' 'Filesystem 1B-blocks Used Available Capacity Mounted on' ${lines.map((one) => `'${one}'`).join(' ')}`;

/** The `systemctl show` output for a boot test that has passed and a service that is not running. */
const well = `LoadState=loaded
ActiveState=active
SubState=exited

ActiveState=inactive
`;

/** The status of an instance with these addresses on its interface, and this `systemctl show` output for the boot test and the service. */
function status(
  onInterface: string,
  disks: string = df('overlay 8000 1000 7000 13% /'),
  units = well,
): GuestStatus {
  const programs = {
    df: disks,
    journalctl: String.raw`printf '{"s": "F", "msg": "panic","attr":{"entry":{"card":"4111"}}}\n\tat Main.main(Main.java:1)\ngoroutine 1 [running]:\nmain.run(0x1)\n\tmain/run.go:5\n'`,
    jq: `printf '"%s"' "$(cat)"`,
    curl: metadataService(),
    ip: `echo "eth0@if7         UP             ${onInterface}"`,
    mountpoint: `[ -e ${folder}/data/identity ]`,
    systemctl: `case $1 in show) cat ${folder}/units ;; *) echo "$*" >>${folder}/acts ;; esac`,
    'systemd-run': `echo run >>${folder}/acts`,
  };
  for (const [name, text] of Object.entries(programs))
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  writeFileSync(join(folder, 'units'), units);
  const script = statusScript
    .replaceAll(dataPath, join(folder, 'data'))
    .replaceAll('/sys/class/net', folder)
    .replaceAll('/run/', `${folder}/`);
  const env = { PATH: `${folder}:${process.env['PATH'] ?? ''}` };
  const { stdout } = spawnSync('sh', ['-c', script, 'status', 'demo'], { encoding: 'utf8', env });
  return guestStatusSchema.parse(JSON.parse(stdout));
}

const asked = (): string => readFileSync(join(folder, 'asked'), 'utf8').trim().replaceAll('\n', ' ');

test('an instance without a volume reports its test, service and addresses', () => {
  expect(status('10.0.1.5/24 10.0.1.77/32')).toEqual({
    imageTest: 'passed',
    service: 'stopped',
    volume: { kind: 'unmounted' },
    addresses: ['10.0.1.5', '10.0.1.77'],
    disks: { root: { bytes: 8000, freeBytes: 7000 } },
  });
});

test('a full data volume is reported, and a figure that df omits causes no error', () => {
  const data = `/dev/loop3 8000 8000 0 100% ${folder}/data`;
  expect(status('', df('overlay 8000 1000 7000 13% /', data)).disks).toEqual({
    root: { bytes: 8000, freeBytes: 7000 },
    data: { bytes: 8000, freeBytes: 0 },
  });
  expect(status('', df('overlay - - - - /', data)).disks).toEqual({ data: { bytes: 8000, freeBytes: 0 } });
  expect(status('', 'echo unrecognized option; exit 1').disks).toEqual({});
});

test('a status with missing or invalid disk figures is still parsed', () => {
  const { disks, ...old } = status('10.0.1.5/24');
  expect(disks).toBeDefined();
  expect(guestStatusSchema.parse(old)).toEqual(old);
  expect(guestStatusSchema.parse({ ...old, disks: { root: { bytes: 0 } } })).toEqual({ ...old, disks: {} });
});

test('an address counts only if it is both in the metadata and on the interface', () => {
  expect(status('10.0.1.5/24 metric 100 10.0.1.7/32').addresses).toEqual(['10.0.1.5']);
});

test('the volume is identified by its identity file, in which the first line for a key wins', () => {
  writeFileSync(join(folder, 'data/identity'), 'environment=prod\ncluster=kv\nnode=kv-1\nnode=kv-2\n');
  expect(status('').volume).toEqual({ kind: 'mounted', environment: 'prod', cluster: 'kv', node: 'kv-1' });
});

test('a data directory without a file is reported, unless the service runs', () => {
  writeFileSync(join(folder, 'data/identity'), 'environment=prod\ncluster=kv\nnode=kv-1\n');
  rmSync(join(folder, 'data/demo/raft.db'));
  expect(status('').volume).toMatchObject({ empty: true });
  expect(status('', undefined, well.replace('inactive', 'active')).volume).not.toHaveProperty('empty');
  mkdirSync(join(folder, 'data/demo.streamed'));
  expect(status('', undefined, well.replace('inactive', 'active')).volume).toMatchObject({ empty: true });
});

test('a missing data directory is empty', () => {
  writeFileSync(join(folder, 'data/identity'), 'node=kv-1\n');
  rmSync(join(folder, 'data/demo'), { recursive: true });
  expect(status('').volume).toMatchObject({ empty: true });
});

test.each([
  ['find', 'node=kv-1\n'],
  ['cat', ''],
])('a volume that returns I/O errors is unreadable, not empty: %s', (program, identity) => {
  writeFileSync(join(folder, 'data/identity'), identity);
  rmSync(join(folder, 'data/demo/raft.db'));
  const failing = `case $1 in */data/*) echo 'Input/output error' >&2; exit 1 ;; esac; exec /bin/cat "$@"`;
  writeFileSync(join(folder, program), `#!/bin/sh\n${failing}\n`, { mode: 0o755 });
  const { volume } = status('');
  expect(volume).toMatchObject({ unreadable: true });
  expect(volume).not.toHaveProperty('empty');
});

test.each([
  [undefined, {}],
  ['fenced', { fence: { kind: 'fenced' } }],
  ['blocked a peer is down', { fence: { kind: 'blocked', because: 'a peer is down' } }],
])('a stalled volume is reported without being read: %s', (decision, fence) => {
  mkdirSync(join(folder, 'moult-volume'));
  writeFileSync(join(folder, 'moult-volume/identity'), 'environment=dev\ncluster=kv\nnode=kv-1\n');
  writeFileSync(join(folder, 'moult-volume/stalled'), '34\n');
  if (decision !== undefined) writeFileSync(join(folder, 'moult-volume/fence'), `${decision}\n`);
  writeFileSync(join(folder, 'data/identity'), 'node=read-from-the-volume\n');
  const identity = { environment: 'dev', cluster: 'kv', node: 'kv-1' };
  expect(status('').volume).toEqual({ kind: 'mounted', ...identity, stall: { seconds: 34, ...fence } });
});

const released = join(import.meta.dirname, '../../../../../tools/testdata/released');

test.each(readdirSync(released))('the identity that an image of %s wrote is read', (commit) => {
  copyFileSync(join(released, commit, 'identity'), join(folder, 'data/identity'));
  expect(status('').volume).toEqual({
    kind: 'mounted',
    environment: 'dev',
    cluster: 'consul',
    node: 'consul-1',
  });
});

test('an identity with invalid characters is treated as foreign', () => {
  writeFileSync(join(folder, 'data/identity'), 'environment=prod\ncluster=k"v\nnode=kv-1 \n');
  expect(status('').volume).toEqual({ kind: 'mounted', environment: 'prod', cluster: '?', node: '?' });
});

test('the metadata token is cached, and fetched again once it has expired', () => {
  status('');
  expect(asked()).toBe('question login question');
  status('');
  expect(asked()).toBe('question login question question');
  writeFileSync(join(folder, 'moult-imds-token'), 'old\n');
  expect(status('10.0.1.5/24').addresses).toEqual(['10.0.1.5']);
  expect(existsSync(join(folder, 'moult-imds-token'))).toBe(true);
});

const acts = (): string =>
  existsSync(join(folder, 'acts')) ? readFileSync(join(folder, 'acts'), 'utf8').trim() : '';

test('a failed boot test is reported for half a minute, and then run again', () => {
  const seconds = Number(readFileSync('/proc/uptime', 'utf8').split(' ')[0]);
  const failedAt = (at: number): string =>
    `LoadState=loaded\nActiveState=failed\nSubState=failed\nStateChangeTimestampMonotonic=${String(Math.round(at * 1e6))}\n\nActiveState=inactive\n`;
  expect(status('', undefined, failedAt(seconds - 5)).imageTest).toBe('failed');
  expect(acts()).toBe('');
  expect(status('', undefined, failedAt(seconds - 40)).imageTest).toBe('running');
  expect(acts()).toBe('reset-failed moult-boot-test.service\nrun');
});

test('data that is owned by another user id is reported', () => {
  writeFileSync(join(folder, 'data/identity'), 'environment=prod\ncluster=kv\nnode=kv-1\n');
  const mounted = { kind: 'mounted', environment: 'prod', cluster: 'kv', node: 'kv-1' };
  expect(status('', undefined, `${well}User=daemon\n`).volume).toEqual({
    ...mounted,
    data: 'of-another-user',
  });
  expect(status('', undefined, `${well}User=${userInfo().username}\n`).volume).toEqual(mounted);
  expect(status('', undefined, `${well}User=\n`).volume).toEqual(mounted);
});

test.each([
  [1, 'restarting'],
  [5, 'failed'],
])('a service that systemd has restarted %i times is %s, and not stopped', (restarts, kind) => {
  const units = well.replace('inactive', `activating\nSubState=auto-restart\nNRestarts=${String(restarts)}`);
  expect(status('10.0.1.5/24', undefined, units)).toMatchObject({
    service: 'running',
    crash: { kind, log: 'panic' },
  });
});

test.each([
  ['timeout', true],
  ['success', undefined],
])('a service that stopped with the result %s was killed: %s', (result, killed) => {
  const units = well.replace('inactive', `failed\nResult=${result}`);
  expect(status('10.0.1.5/24', undefined, units).killed).toBe(killed);
});
