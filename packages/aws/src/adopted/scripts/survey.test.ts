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
import { withNodeVariables } from '../node-variables.js';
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
  // Wait briefly so that later files get a later timestamp: file times advance only with the kernel's clock tick.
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
'show -p ExecStart kv.service') echo 'ExecStart={ argv[]=kv ${root}/etc/kv.conf ; }' ;;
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
  // The fake `mount` simulates only the bind mount of the root file system, which the data move uses to set the old data aside.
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
  surveySchema.parse(
    JSON.parse(
      run(withNodeVariables(surveyScript, { files: search.carry ?? [] }), ...surveyArguments(search)).stdout,
    ),
  );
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

// Safety rule: treating a failed `systemctl` query as empty output would hide a dangerous `ExecStop=consul leave`.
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

/** Adds a process of a unit, with a working directory and a listening socket whose inode and hexadecimal port are its pid. */
function addToUnit(unit: string, pid: number, [comm = '', ...words]: readonly string[], cwd: string): void {
  const proc = `proc/${String(pid)}`;
  addProcess(pid, comm, `${cwd}/file`);
  write(`${proc}/cgroup`, `0::/system.slice/${unit}.service\n`);
  write(`${proc}/cmdline`, [comm, ...words].map((word) => `${word}\0`).join(''));
  write(`${proc}/stat`, `${String(pid)} (${comm}) S${' 1'.repeat(30)}\n`);
  const sockets = [50, 51, 52, 53, 60].map(
    (one) => `0: 00000000:00${String(one)} 0 0A 0 0 0 0 0 ${String(one)}\n`,
  );
  write(`${proc}/net/tcp`, sockets.join(''));
  symlinkSync(join(root, cwd), join(root, proc, 'cwd'));
  symlinkSync(`socket:[${String(pid)}]`, join(root, proc, 'fd/4'));
}

const kv = { process: 'kv', openFile: '.' };

test('a server is found once by its working directory, with its unit’s ports and files, and with its companion', () => {
  endFirstBoot();
  write('etc/boss.yml', `key: ${root}/etc/kv.key\nlog: ${root}/etc/kv.log\ninclude base.conf`);
  for (const file of ['kv.key', 'kv.log', 'base.conf', 'etcd.env']) write(`etc/${file}`, '');
  addToUnit('boss', 50, ['python', `${root}/etc/boss.yml`], 'opt');
  for (const pid of [51, 52]) addToUnit('boss', pid, ['kv'], 'srv/kv');
  addToUnit('exporter', 60, ['kv_exporter'], 'opt');
  const search = {
    patterns: { ...releasedPatterns, kv },
    companions: { kv: Object.values(releasedPatterns) },
  };
  expect(survey({ ...search, wanted: null }).server).toMatchObject({
    unit: 'boss',
    data: '/srv/kv',
    listens: [{ port: 0x50 }, { port: 0x51 }, { port: 0x52 }],
    needed: ['/etc/base.conf', '/etc/boss.yml', '/etc/kv.key'],
    companions: [{ unit: 'etcd', kind: 'database', data: '/srv/etcd', dataOnRoot: true }],
  });
  expect(survey({ ...search, wanted: 'etcd' }).server).toMatchObject({ unit: 'etcd', companions: [] });
});

test('beside a companion without a database, configuration is needed although it has not changed yet', () => {
  for (const file of ['kv.conf', 'watch.conf']) write(`etc/${file}`, '');
  addToUnit('kv', 51, ['kv'], 'srv/kv');
  addToUnit('watch', 53, ['watch', `${root}/etc/watch.conf`], 'opt');
  endFirstBoot();
  const search = { patterns: { kv }, wanted: null };
  expect(survey(search).server).toMatchObject({ configuration: ['/etc/kv.conf'], needed: [] });
  expect(
    survey({ ...search, companions: { kv: [{ process: 'watch', openFile: '.' }] } }).server,
  ).toMatchObject({
    needed: ['/etc/kv.conf', '/etc/watch.conf'],
    companions: [{ unit: 'watch', kind: 'directory' }],
  });
});

test('environment files and the targets of links can be carried; programs and units cannot', () => {
  endFirstBoot();
  write('etc/etcd.env', `ETCD_CERT_FILE=${root}/etc/etcd.pem`);
  for (const file of ['etc/1.pem', 'etc/systemd/system/etcd.service', 'usr/local/bin/etcd']) write(file, '');
  symlinkSync('1.pem', join(root, 'etc/etcd.pem'));
  expect(survey({ ...builtIn, carry: [`${root}/etc/none`] }).server?.carriable).toEqual({
    '/etc/1.pem': 'yes',
    '/etc/etcd.env': 'yes',
    '/etc/etcd.pem': 'yes',
    '/etc/none': 'missing',
    '/etc/systemd/system/etcd.service': 'program',
    '/usr/local/bin/etcd': 'program',
  });
});

test('a container, a RAID, instance store and a link from the data to the root volume are recognized', () => {
  expect(survey().server).toMatchObject({ container: false, storage: 'plain', logsOnRoot: false });
  mkdirSync(join(root, 'proc/42/root'));
  symlinkSync(join(root, 'run'), join(root, 'srv/etcd/journal'));
  program('lsblk', "printf '%s\\n' raid0 'disk Amazon\\x20Elastic\\x20Block\\x20Store'");
  expect(survey().server).toMatchObject({ container: true, storage: 'raid', logsOnRoot: true });
  program('lsblk', "printf '%s\\n' raid0 'disk Amazon\\x20EC2\\x20NVMe\\x20Instance\\x20Storage'");
  expect(survey().server?.storage).toBe('instance-store');
});

test.each([
  ['/srv', false],
  ['/wal', true],
])('a link from the data to a directory on the volume at %s stays behind: %s', (mount, logsOnRoot) => {
  symlinkSync(join(root, 'run'), join(root, 'srv/etcd/journal'));
  program(
    'findmnt',
    `case "$2 $4" in 'TARGET '*/run) echo ${mount} ;; 'TARGET '*/srv*) echo /srv ;; TARGET*) echo / ;; esac`,
  );
  expect(survey().server).toMatchObject({ logsOnRoot });
});
