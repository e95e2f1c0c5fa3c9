import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { withNodeVariables } from '../adopted/node-variables.js';
import { moveDataScript } from '../adopted/scripts/move-data.js';
import { surveyScript } from '../adopted/scripts/survey.js';
import { type MachineFacts, type ServerSearch, surveyArguments, surveySchema } from '../adopted/survey.js';

// The real scripts run on a folder that stands for the root of a machine with systemd 219.

/** The folder of the current test's machine. */
export let root: string;

/** Writes a file of the machine. */
export function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode: 0o755 });
}

/** Replaces a program with a shell script. */
export const program = (name: string, text: string): void => write(`bin/${name}`, `#!/bin/sh\n${text}\n`);

/** Marks the end of the first boot: files written before it are part of the image. */
export function endFirstBoot(): void {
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
'show -p '*) cat ${root}/property/$3 2>/dev/null ;;
esac`;

/** Creates the machine, with a running etcd, and returns the function that removes it. */
export function createMachine(): () => void {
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
  return () => rmSync(root, { recursive: true });
}

/** Runs a script on the machine. */
export function run(
  script: string,
  ...args: readonly string[]
): Pick<SpawnSyncReturns<string>, 'status' | 'stderr' | 'stdout'> {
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

/** The search for etcd and Consul. */
export const builtIn: ServerSearch = {
  patterns: {
    consul: { process: 'consul', openFile: 'raft/*', environmentPrefix: 'CONSUL_' },
    etcd: { process: 'etcd', openFile: 'member/snap/db', environmentPrefix: 'ETCD_' },
  },
  wanted: null,
};
/** Surveys the machine. */
export const survey = (search: ServerSearch = builtIn): MachineFacts =>
  surveySchema.parse(
    JSON.parse(
      run(withNodeVariables(surveyScript, { files: search.carry ?? [] }), ...surveyArguments(search)).stdout,
    ),
  );
/** Moves etcd's data to a volume. */
export const moveData = (): unknown =>
  JSON.parse(run(moveDataScript, 'etcd', `${root}/srv/etcd`, 'vol-1').stdout);

/** Adds a process that has one file open. */
export function addProcess(pid: number, comm: string, file: string, environ = ''): void {
  const proc = `proc/${String(pid)}`;
  for (const [name, text] of Object.entries({ comm, cgroup: '', cmdline: comm, environ }))
    write(`${proc}/${name}`, text);
  write(file, '');
  mkdirSync(join(root, proc, 'fd'));
  symlinkSync(join(root, file), join(root, proc, 'fd/3'));
}

/** Adds a process of a unit, with a working directory and a listening socket whose inode and hexadecimal port are its pid. */
export function addToUnit(
  unit: string,
  pid: number,
  [comm = '', ...words]: readonly string[],
  cwd: string,
): void {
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
