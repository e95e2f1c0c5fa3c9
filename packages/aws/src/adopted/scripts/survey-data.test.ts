// @module-tag programs
import { mkdirSync, readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import {
  addProcess,
  createMachine,
  endFirstBoot,
  moveData,
  program,
  root,
  survey,
  write,
} from '../../testing/survey-machine.js';

beforeEach(createMachine);

const ledger = { process: 'ledgerd', openFile: 'nodes/0/node.lock' };
const surveyLedger = (more = {}) =>
  survey({ patterns: { ledger: { ...ledger, ...more } }, wanted: null }).server;

function openFile(descriptor: number, file: string): void {
  write(file, '');
  symlinkSync(join(root, file), join(root, `proc/43/fd/${String(descriptor)}`));
}

test('a second data directory is reported unless it shares a data volume with the first', () => {
  addProcess(43, 'ledgerd', 'srv/a/nodes/0/node.lock');
  openFile(4, 'srv/b/nodes/0/node.lock');
  expect(surveyLedger()?.otherData).toHaveLength(1);
  program('findmnt', `case $2$4 in TARGET*/a*) echo ${root}/srv/a ;; TARGET*) echo ${root}/srv/b ;; esac`);
  expect(surveyLedger()?.otherData).toHaveLength(1);
  program('findmnt', `case $2 in TARGET) echo ${root}/srv ;; esac`);
  expect(surveyLedger()?.otherData).toEqual([]);
});

test('open files beside the data directory are reported, without logs', () => {
  addProcess(43, 'ledgerd', 'srv/ledger/queues/nodes/0/node.lock');
  openFile(4, 'srv/ledger/queues/own.db');
  openFile(5, 'srv/ledger/messages/1.db');
  openFile(6, 'srv/ledger/logs/server.txt');
  expect(surveyLedger()).toMatchObject({ otherData: [], otherOpen: ['/srv/ledger/messages/1.db'] });
});

test('the files that a service lists are needed, with the certificates that they name', () => {
  addProcess(43, 'ledgerd', 'srv/a/nodes/0/node.lock');
  write('proc/43/cmdline', `ledgerd\0-Dpath.conf=${root}/etc/ledger\0`);
  write('etc/ledger/of-the-image.txt', '');
  endFirstBoot();
  write('etc/ledger/ledger.yml', 'key: tls/node.p12\n');
  const needed = [
    '/etc/client.txt',
    '/etc/ledger/ledger.yml',
    '/etc/ledger/options.d/heap',
    '/etc/ledger/tls/node.p12',
  ];
  for (const file of [...needed.filter((one) => !one.endsWith('.yml')), 'etc/ledger/unlisted.txt'])
    write(file, '');
  expect(surveyLedger()?.needed).toEqual([]);
  const files = ['ledger.yml', 'options.d', 'of-the-image.txt', 'absent', `${root}/etc/client.txt`];
  expect(surveyLedger({ files })?.needed).toEqual(needed);
});

// Safety rule: a linked file may be the member's id.
test('a file that another directory of the server links to is needed, if that directory is on the data volume', () => {
  addProcess(43, 'ledgerd', 'srv/log/nodes/0/node.lock');
  write('proc/43/cmdline', `ledgerd\0${root}/etc/ledger.cfg\0`);
  write('etc/ledger.cfg', `logs=${root}/srv/log\nsnapshots=${root}/srv/state\nplugins=${root}/opt/plugins\n`);
  for (const [folder, target] of Object.entries({ 'srv/state': 'etc/myid', 'opt/plugins': 'etc/plugin' })) {
    write(target, '');
    mkdirSync(join(root, folder), { recursive: true });
    symlinkSync(join(root, target), join(root, folder, 'link'));
  }
  endFirstBoot();
  program('findmnt', 'case "$2 $4" in TARGET*/srv*) echo /srv ;; TARGET*) echo / ;; esac');
  expect(surveyLedger()?.needed).toEqual(['/etc/myid']);
});

test('a changed /etc/hosts is needed only if it names another machine', () => {
  const usual = '127.0.1.1 self\n::1 localhost\nff02::1 ip6-allnodes\n# 10.0.0.9 old\n';
  write('etc/hosts', `${usual}10.0.0.2 zk2\n`);
  endFirstBoot();
  expect(survey().server?.own).toEqual([]);
  write('etc/hosts', usual);
  expect(survey().server?.own).toEqual([]);
  write('etc/hosts', `${usual}10.0.0.2 zk2\n`);
  expect(survey().server?.own).toEqual(['/etc/hosts']);
});

test('moved data has no lost+found beside it', () => {
  const volume = join(root, 'run/moult-move-data-copy');
  mkdirSync(join(volume, 'lost+found'), { recursive: true });
  moveData();
  expect(readdirSync(volume)).toEqual(['member']);
});
