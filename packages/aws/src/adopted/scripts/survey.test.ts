import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { releasedPatterns } from '../compat.js';
import { type ServerSearch, surveyArguments, surveySchema } from '../survey.js';
import { dataGuard } from './data-guard.js';
import { moveDataScript } from './move-data.js';
import { preamble } from './preamble.js';
import { surveyScript } from './survey.js';

// The real scripts run on a folder that stands for the root of a machine with systemd 219.

let root: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode: 0o755 });
}

const program = (name: string, text: string): void => write(`bin/${name}`, `#!/bin/sh\n${text}\n`);

/** Marks the end of the first boot: files written before it are part of the image. */
function endFirstBoot(): void {
  // File times advance with the kernel's tick.
  spawnSync('sleep', ['0.02']);
  write('etc/machine-id', '');
  spawnSync('sleep', ['0.02']);
}

const systemctl = (): string => `case "$*" in
*--value*) echo "systemctl: unrecognized option '--value'" >&2; exit 1 ;;
--version) printf 'systemd 219\n+PAM +AUDIT\n' ;;
is-enabled*) echo enabled ;;
'show -p ActiveState etcd.service') echo ActiveState=active ;;
'show -p ActiveState '*) echo ActiveState=inactive ;;
'show -p FragmentPath etcd.service') echo FragmentPath=${root}/etc/systemd/system/etcd.service ;;
'show -p DropInPaths '*) echo DropInPaths=$(ls ${root}/etc/systemd/system/etcd.service.d/* 2>/dev/null) ;;
'show -p EnvironmentFiles '*) echo 'EnvironmentFile=${root}/etc/etcd.env (ignore_errors=no)' ;;
'show -p ExecStop '*) echo 'ExecStop={ path=/bin/kill }' ;;
esac`;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'survey-script-'));
  for (const file of [
    'etc/fstab',
    'srv/etcd/member/snap/db',
    'dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol1',
  ])
    write(file, '');
  const proc = { comm: 'etcd\n', cgroup: '1:name=systemd:/system.slice/etcd.service\n', cmdline: 'etcd\0' };
  for (const [name, text] of Object.entries(proc)) write(`proc/42/${name}`, text);
  for (const folder of ['proc/42/fd', 'run']) mkdirSync(join(root, folder));
  symlinkSync(join(root, 'srv/etcd/member/snap/db'), join(root, 'proc/42/fd/3'));
  symlinkSync(join(root, 'usr/local/bin/etcd'), join(root, 'proc/42/exe'));
  program('systemctl', systemctl());
  program('findmnt', 'case $2 in TARGET) echo / ;; esac');
  program(
    'systemd-run',
    `case "$*" in *--no-block*) echo "unrecognized option '--no-block'" >&2; exit 1 ;; esac\nshift; exec "$@"`,
  );
  // Only the bind mount of the root has an effect: the job moves the old data aside through it.
  program('mount', `[ "$1" != --bind ] || { mkdir -p "$3${dirname(root)}"; ln -s ${root} "$3${root}"; }`);
  for (const name of ['blkid', 'lsblk', 'systemd-escape', 'mkfs.ext4', 'umount', 'e2label'])
    program(name, ':');
});
afterEach(() => rmSync(root, { recursive: true }));

function run(script: string, ...args: readonly string[]) {
  const moved = script
    .replaceAll(/(?<![\w}])\/(proc|etc|var\/lib|usr\/local|opt|srv|root|home|run|dev\/disk)\b/g, `${root}/$1`)
    .replaceAll('[ -b ', '[ -e ');
  const env = { PATH: `${root}/bin:${process.env['PATH'] ?? ''}` };
  const { status, stdout, stderr } = spawnSync('sh', ['-s', '--', ...args], {
    input: moved,
    encoding: 'utf8',
    env,
  });
  return { status, stdout: stdout.replaceAll(root, ''), stderr };
}

const builtIn: ServerSearch = { patterns: releasedPatterns, wanted: null };
const survey = (search = builtIn) =>
  surveySchema.parse(JSON.parse(run(surveyScript, ...surveyArguments(search)).stdout));
const moveData = (): unknown => JSON.parse(run(moveDataScript, 'etcd', `${root}/srv/etcd`, 'vol-1').stdout);

test('on systemd 219 the survey reads the version, ExecStop, and the unit’s files that were written after the first boot', () => {
  endFirstBoot();
  const own = [
    '/etc/etcd.env',
    '/etc/systemd/system/etcd.service',
    '/etc/systemd/system/etcd.service.d/limits.conf',
    '/usr/local/bin/etcd',
  ];
  for (const file of own) write(file, '');
  expect(survey()).toMatchObject({ systemd: 219, server: { unit: 'etcd', stop: '{ path=/bin/kill }', own } });
});

/** Adds a process that has one file open. */
function addProcess(pid: number, comm: string, file: string, environ = ''): void {
  const proc = `proc/${String(pid)}`;
  for (const [name, text] of Object.entries({ comm, cgroup: '', cmdline: comm, environ }))
    write(`${proc}/${name}`, text);
  write(file, '');
  mkdirSync(join(root, proc, 'fd'));
  symlinkSync(join(root, file), join(root, proc, 'fd/3'));
}

test('etcd and Consul servers are found by their open databases, and a client agent is not', () => {
  addProcess(43, 'consul', 'opt/consul/raft/wal/1.wal');
  addProcess(44, 'consul', 'opt/agent/serf/local.snapshot');
  expect(survey()).toMatchObject({ servers: ['consul', 'etcd'], server: null });
  expect(survey({ ...builtIn, wanted: 'consul' }).server).toMatchObject({
    service: 'consul',
    data: '/opt/consul',
  });
  expect(survey({ ...builtIn, wanted: 'etcd' }).server).toMatchObject({ service: 'etcd', data: '/srv/etcd' });
});

test('another service is found by its pattern, which is data and not shell text', () => {
  const environ = `LEDGER_CONFIG=${root}/etc/ledger.conf\0OTHER_LEDGER_CONFIG=${root}/etc/other.conf\0`;
  for (const file of ['etc/ledger.conf', 'etc/other.conf']) write(file, '');
  addProcess(43, '-[ledger] $x', 'srv/books/open books/1.db', environ);
  const ledger = { process: '-[ledger] $x', openFile: 'open books/*.db', environmentPrefix: 'LEDGER_' };
  expect(survey({ patterns: { ledger }, wanted: null })).toMatchObject({
    servers: ['ledger'],
    server: { service: 'ledger', data: '/srv/books', configuration: ['/etc/ledger.conf'] },
  });
});

// Safety rule: an empty answer would hide `ExecStop=consul leave`.
test('the survey and the move fail with systemctl’s error if it reports no state', () => {
  endFirstBoot();
  program('systemctl', 'echo "Failed to connect to bus" >&2; exit 1');
  const { status, stderr } = run(surveyScript, ...surveyArguments(builtIn));
  expect(status).toBe(1);
  expect(stderr.trim().split('\n').at(-1)).toContain('Failed to connect to bus');
  expect(moveData()).toMatchObject({
    kind: 'refused',
    because: expect.stringContaining('connect to bus') as string,
  });
});

test('a copy that cannot be started is refused with the error of systemd-run', () => {
  program('systemd-run', 'echo "Access denied" >&2; exit 1');
  expect(moveData()).toEqual({ kind: 'refused', because: 'the copy could not be started: Access denied' });
});

test('data is moved on systemd 219, and the survey does not take the files of the move for the owner’s', () => {
  endFirstBoot();
  expect(moveData()).toEqual({ kind: 'again', because: 'its data is being copied' });
  expect(existsSync(join(root, 'srv/etcd.before-move/member/snap/db'))).toBe(true);
  expect(survey().server).toMatchObject({ own: [], changed: [] });
  appendFileSync(join(root, 'etc/fstab'), '/swap none swap\n');
  appendFileSync(join(root, 'etc/systemd/system/etcd.service.d/data-volume.conf'), 'After=agent.service\n');
  expect(survey().server).toMatchObject({
    own: ['/etc/systemd/system/etcd.service.d/data-volume.conf'],
    changed: expect.arrayContaining(['/etc/fstab']) as unknown,
  });
});

test('a change that the owner made to /etc/fstab before the move is still listed', () => {
  endFirstBoot();
  appendFileSync(join(root, 'etc/fstab'), '/swap none swap\n');
  moveData();
  expect(survey().server?.changed).toEqual(['/etc/fstab']);
});

test('the drop-in that an upgrade writes is not taken for the owner’s', () => {
  endFirstBoot();
  run(`${preamble}${dataGuard}depend_on_mount "$data" u ext4 defaults`, 'etcd', `${root}/srv/etcd`, 'vol-1');
  expect(readdirSync(join(root, 'etc/systemd/system/etcd.service.d'))).toHaveLength(1);
  expect(survey().server?.own).toEqual([]);
});
