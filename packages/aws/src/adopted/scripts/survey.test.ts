// @module-tag programs
import { appendFileSync, existsSync, mkdirSync, readdirSync, symlinkSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import {
  addProcess,
  addToUnit,
  builtIn,
  createMachine,
  endFirstBoot,
  moveData,
  program,
  root,
  run,
  survey,
  write,
} from '../../testing/survey-machine.js';
import { surveyArguments } from '../survey.js';
import { dataGuard } from './data-guard.js';
import { preamble } from './preamble.js';
import { surveyScript } from './survey.js';

beforeEach(createMachine);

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

const kv = { process: 'kv', openFile: '.' };

test('a server is found once by its working directory, with its unit’s ports and files, and with its companion', () => {
  endFirstBoot();
  write('etc/boss.yml', `key: ${root}/etc/kv.key\nlog: ${root}/etc/kv.log\ninclude base.conf`);
  for (const file of ['kv.key', 'kv.log', 'base.conf', 'etcd.env']) write(`etc/${file}`, '');
  addToUnit('boss', 50, ['python', `${root}/etc/boss.yml`], 'opt');
  for (const pid of [51, 52]) addToUnit('boss', pid, ['kv'], 'srv/kv');
  addToUnit('exporter', 60, ['kv_exporter'], 'opt');
  const search = {
    patterns: { ...builtIn.patterns, kv },
    companions: { kv: Object.values(builtIn.patterns) },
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

// Safety rule: a linked file may be the member's id.
test('files that the data links to are needed, unless they are on the data volume', () => {
  const targets = ['etc/id', 'opt/key', 'srv/shared'];
  for (const [index, file] of targets.entries()) {
    write(file, '');
    symlinkSync(`../../../${file}`, join(root, `srv/etcd/member/${String(index)}`));
  }
  endFirstBoot();
  program(
    'findmnt',
    `case "$2 $4" in TARGET*/opt*) echo /opt ;; TARGET*/srv*) echo /srv ;; TARGET*) echo / ;; esac`,
  );
  expect(survey().server).toMatchObject({
    needed: ['/etc/id', '/opt/key'],
    carriable: { '/etc/id': 'yes', '/opt/key': 'elsewhere' },
  });
});

test('a needed file in a linked directory is not also listed as lost', () => {
  symlinkSync('example', join(root, 'etc/conf'));
  symlinkSync(join(root, 'etc/conf/id'), join(root, 'srv/etcd/id'));
  endFirstBoot();
  for (const file of ['id', 'other']) write(`etc/example/${file}`, '');
  expect(survey().server).toMatchObject({ needed: ['/etc/conf/id'], changed: ['/etc/example/other'] });
});

test('with an init script, the user comes from the process, and the settings from the files that it sources', () => {
  write('proc/42/status', 'Uid:\t1\t1\t1\t1\n');
  write('property/SourcePath', `${root}/etc/init.d/etcd`);
  write('etc/init.d/etcd', `. ${root}/etc/environment\n# . ${root}/etc/unused\n`);
  endFirstBoot();
  for (const file of ['default/etcd', 'environment', 'unused']) write(`etc/${file}`, '');
  expect(survey().server).toMatchObject({ user: 'daemon', own: ['/etc/default/etcd', '/etc/environment'] });
  write('property/User', 'daemon');
  expect(survey().server?.user).toBe('');
});

test('among JVMs, a server without an open file is found by a file that it has written since its start', () => {
  write('proc/stat', 'btime 1000\n');
  for (const [pid, name] of [
    [50, 'broker'],
    [51, 'zoo'],
  ] as const) {
    addToUnit(name, pid, ['java', `${root}/etc/${name}.cfg`], 'opt');
    write(`proc/${String(pid)}/status`, `Uid: 0 ${String(process.getuid?.())}\n`);
    write(`etc/${name}.cfg`, `# was ${root}/srv/zoo\r\ndataDir=${root}/srv/${name}/\r\n`);
  }
  for (const file of ['zoo/version-2/epoch', 'broker/meta']) write(`srv/${file}`, '');
  const search = { patterns: { zoo: { process: 'java', openFile: 'version-2/*' } }, wanted: null };
  expect(survey(search)).toMatchObject({ servers: ['zoo'], server: { unit: 'zoo', data: '/srv/zoo' } });
  utimesSync(join(root, 'srv/zoo/version-2/epoch'), 999, 999);
  expect(survey(search).servers).toEqual([]);
});

// Safety rule: the copy would miss the server's last writes.
test('data is not moved while a server outlives its init script', { timeout: 30_000 }, () => {
  write('property/RemainAfterExit', 'yes');
  program('sleep', ':');
  expect(moveData()).toMatchObject({
    kind: 'refused',
    because: expect.stringContaining('still runs') as string,
  });
  expect(existsSync(join(root, 'srv/etcd/member/snap/db'))).toBe(true);
});
