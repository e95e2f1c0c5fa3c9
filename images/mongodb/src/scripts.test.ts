// @module-tag programs
import { spawnSync } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { shellViolations } from '@moult/guest-files/shell-rules';
import { expect, onTestFinished, test } from 'vitest';
import { issueCertificate } from './testing/certificate.js';

const recipe = join(import.meta.dirname, '../cluster');

/** Shell stubs that replace the instance metadata service, the secret store and the commands that need root. */
const guest = `die() { echo "$*" >&2; exit 1; }
await_imds() { :; }
setting() { cat "/usr/lib/moult/tags/$1" 2>/dev/null || :; }
required() { setting "$1"; }
take_secrets() { mkdir "$1"; : >"$1/keyfile"; }
install() { mkdir -p /run/mongodb; }
mountpoint() { :; }
chown() { :; }
chgrp() { :; }
`;

/** A node's files in a temporary folder, to which the scripts' absolute paths are redirected. */
function nodeWith(files: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(tmpdir(), 'mongodb-node-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const redirect = (text: string): string =>
    text.replaceAll(/\/usr\/lib\/moult|\/var\/lib\/moult|\/run(?:\/moult(?=\/))?|\/proc/g, folder);
  const all = {
    'metadata.sh': guest,
    'ahead.sh': '',
    'service.sh': readFileSync(join(recipe, 'files/service.sh'), 'utf8'),
    'service-address': '10.0.1.16',
    'data/identity': '',
    'tags/node': 'db-1',
    'tags/cluster': 'db',
    'tags/volume': 'vol-1',
    ...files,
  };
  for (const [path, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), redirect(text));
  }
  const shell = (text: string) => spawnSync('sh', ['-c', redirect(text)], { encoding: 'utf8', cwd: folder });
  return { folder, shell, run: (script: string) => shell(readFileSync(join(recipe, script), 'utf8')) };
}

const newCluster = { 'tags/initialise': 'vol-1' };
const data = { 'data/mongodb/WiredTiger.wt': '' };

test.each([
  ['with data starts', data, 0],
  ['without data starts in a new cluster', newCluster, 0],
  ['without data is refused in an existing cluster', {}, 1],
  ['with only a lock file is refused', { 'data/mongodb/mongod.lock': '' }, 1],
  ['without data is refused if the tag names another volume', { 'tags/initialise': 'vol-2' }, 1],
  ['that has lost its data is refused despite the tag', { ...newCluster, 'data/founded': '' }, 1],
])('a node %s', (_what, files, status) => {
  const { folder, run } = nodeWith(files);
  expect(run('files/mongodb-configure').status).toBe(status);
  expect(existsSync(join(folder, 'mongodb/config.json'))).toBe(status === 0);
});

test.each([
  ['files/mongodb-configure', data, true],
  ['files/mongodb-founded', data, true],
  ['files/mongodb-configure', newCluster, false],
])('%s marks only a volume with data: %j', (script, files, marked) => {
  const { folder, run } = nodeWith(files);
  run(script);
  expect(existsSync(join(folder, 'data/founded'))).toBe(marked);
});

test('an initial sync can be allowed for one start', () => {
  const { shell, run } = nodeWith({ 'data/founded': '', 'data/resync': '' });
  expect(run('files/mongodb-configure').status).toBe(0);
  shell('mkdir data/mongodb; touch data/mongodb/WiredTiger.wt');
  run('files/mongodb-founded');
  shell('rm -r data/mongodb');
  expect(run('files/mongodb-configure').status).toBe(1);
});

test('the configuration requires TLS and authentication, and settings are merged into it', () => {
  const { folder, run } = nodeWith({ ...data, 'settings.json': '{ "setParameter.notablescan": true }' });
  run('files/mongodb-configure');
  run('apply-settings');
  expect(JSON.parse(readFileSync(join(folder, 'mongodb/config.json'), 'utf8'))).toMatchObject({
    replication: { replSetName: 'db' },
    net: { bindIp: '127.0.0.1,10.0.1.16', tls: { mode: 'requireTLS' } },
    security: { authorization: 'enabled', keyFile: join(folder, 'mongodb/secrets/keyfile') },
    setParameter: { shutdownTimeoutMillisForSignaledShutdown: 1000, notablescan: true },
  });
});

const names = 'DNS:db-1,DNS:localhost,IP:127.0.0.1,IP:10.0.1.16';
const valid = issueCertificate(names);
const other = issueCertificate(names);

/** The descriptions of the boot test's checks that fail. */
function failedChecks({ ca, pair }: typeof valid, cpuinfo = 'flags : sse2 avx'): string {
  return nodeWith({ ca, pair, cpuinfo, 'tags/service-address': '10.0.1.16' })
    .shell(`. ./metadata.sh; . ./service.sh
service_secrets() { cp ca "$1"; cp pair "$1/server-db-1"; }
check() { [ "$1" = 'mongod runs' ] || "$2" >&2 || echo "$1"; }
service_checks`).stdout;
}

test('the boot test needs AVX', () => {
  expect(failedChecks(valid)).toBe('');
  expect(failedChecks(valid, 'flags : sse2')).toContain('AVX');
});

test.each([
  ['of another CA', () => ({ ca: other.ca, pair: valid.pair })],
  ['with another key', () => ({ ca: valid.ca, pair: other.pair.replace(other.ca, valid.ca) })],
  ['for another address', () => issueCertificate(names.replace('.16', '.17'))],
  ['for another node', () => issueCertificate(names.replace('db-1', 'db-2'))],
  ['for servers only', () => issueCertificate(names, { usage: 'serverAuth' })],
  ['that expires within a day', () => issueCertificate(names, { days: 1 })],
])('the boot test refuses a certificate %s', (_what, issue) => {
  expect(failedChecks(issue())).toContain('certificate');
});

const scripts = readdirSync(recipe, { recursive: true, withFileTypes: true })
  .filter((entry) => entry.isFile() && !/\.(ts|service)$|^fence[-.]/.test(entry.name))
  .map((entry) => [entry.name, join(entry.parentPath, entry.name)]);

test.each(scripts)('%s follows the rules for shell scripts', (_name, path) => {
  expect(shellViolations(path)).toEqual([]);
});

test.each([
  ['6.1.0-40-cloud-amd64', 'glibc.pthread.rseq=0\n'],
  ['6.8.0', 'glibc.pthread.rseq=0\n'],
  ['6.19.0', ''],
  ['7.0.1', ''],
])('on Linux %s, mongod gets the glibc tunables %j', (kernel, tunables) => {
  const args = ['-c', '. "$0"; glibc_tunables "$1"', join(recipe, 'files/service.sh'), kernel];
  expect(spawnSync('sh', args, { encoding: 'utf8' })).toMatchObject({ stdout: tunables, stderr: '' });
});
