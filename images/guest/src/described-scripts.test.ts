// @module-tag programs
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
import { expect, onTestFinished, test } from 'vitest';
import { RootFolder, runAsText } from './testing/root-folder.js';
import { shellViolations } from '../shell-rules/index.js';

const recipe = join(import.meta.dirname, '../described');
const programs = ['service.sh', 'prepare-node', 'run-script', 'finish-first-start'];

/** Shell stubs that replace the instance metadata service, the secret store and the commands that need root. */
const guest = `die() { echo "$*" >&2; exit 1; }
await_imds() { :; }
imds_known() { [ "$1" = meta-data/placement/availability-zone ] && printf eu-west-1b; }
setting() { cat "/usr/lib/moult/tags/$1" 2>/dev/null || :; }
required() { setting "$1"; }
take_secrets() { mkdir "$1"; printf 0a1b >"$1/secret-admin-password"; }
install() { for last; do :; done; mkdir -p "$last"; }
mountpoint() { :; }
`;

/** A script of the description that logs who ran it. */
const logged = (key: string) => ({
  [`scripts/create.${key}`]: `echo "${key} $RUNS_AS" >>"$MOULT_DATA/../../calls"\n`,
});

/** A node's files in a temporary folder, to which the scripts' absolute paths are redirected. */
function nodeWith(files: Readonly<Record<string, string>>, canRejoin = 'yes') {
  const folder = mkdtempSync(join(tmpdir(), 'described-node-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const root = new RootFolder(folder);
  const all = {
    ...Object.fromEntries(programs.map((name) => [name, readFileSync(join(recipe, 'files', name), 'utf8')])),
    'run-as': runAsText,
    'metadata.sh': guest,
    'ahead.sh': '',
    'description.sh': `service=ledger data_pattern='log/*.db' generated_secrets=ADMIN_PASSWORD has_certificates=no can_rejoin=${canRejoin}`,
    'service-version': '1.2.3',
    'service-address': '10.0.1.16',
    'tags/node': 'db-1',
    'tags/cluster': 'db',
    'tags/peers': '10.0.1.16,10.0.1.1,10.0.3.16',
    'tags/volume': 'vol-1',
    calls: '',
    ...logged('configure'),
    ...logged('bootstrap'),
    ...logged('initialize'),
    ...logged('rejoin.prepare'),
    ...logged('rejoin.finish'),
    ...files,
  };
  mkdirSync(join(folder, 'data/ledger'), { recursive: true });
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    const redirected = text
      .replaceAll('/run/moult-service', `${folder}/run`)
      .replaceAll(/\/usr\/lib\/moult|\/var\/lib\/moult|\/run\/moult(?=\/)/g, folder);
    writeFileSync(join(folder, path), redirected, { mode: 0o755 });
  };
  for (const [path, text] of Object.entries(all)) write(path, text);
  return {
    folder,
    root,
    write,
    run: (program: string, ...words: string[]) => root.run(join(folder, program), words),
    read: (path: string) =>
      existsSync(join(folder, path)) ? readFileSync(join(folder, path), 'utf8') : null,
    markers: () => readdirSync(join(folder, 'data')).filter((name) => name !== 'ledger'),
  };
}

const newCluster = { 'tags/initialise': 'vol-1' };
const data = { 'data/ledger/log/1.db': '' };
const founded = { 'data/founded': '' };

test.each([
  ['with data starts', { ...data, ...founded }, 'configure'],
  ['with data is not bootstrapped again', { ...data, ...founded, ...newCluster }, 'configure'],
  ['of a new cluster is bootstrapped', newCluster, 'configure bootstrap'],
  ['that was bootstrapped starts without data', { ...newCluster, 'data/prepared': '' }, 'configure'],
  [
    'whose data was discarded rejoins',
    { ...newCluster, ...founded, 'data/rejoin': '' },
    'configure rejoin.prepare',
  ],
])('a node %s', (_what, files, calls) => {
  const node = nodeWith(files);
  expect(node.run('prepare-node')).toMatchObject({ status: 0 });
  expect(node.read('calls')).toBe(calls.replaceAll(/(\S+) ?/g, '$1 ledger\n'));
});

test.each([
  ['in an existing cluster', {}, 'is empty'],
  ['if the tag names another volume', { 'tags/initialise': 'vol-2' }, 'is empty'],
  ['if it has had data, despite the tag', { ...newCluster, ...founded }, 'is empty'],
  ['if only other files are left', { ...founded, 'data/ledger/id': '1' }, 'matches server.openFile'],
])('a node without data is refused %s', (_what, files, message) => {
  const node = nodeWith(files);
  const { status, stderr } = node.run('prepare-node');
  expect(status).toBe(1);
  expect(stderr).toContain(message);
  expect(node.read('calls')).toBe('');
});

test("root does not follow a link in the service's data directory", () => {
  const node = nodeWith(founded);
  node.root.write('private/1.db', '');
  node.root.plantLink(join(node.folder, 'data/ledger/log'), 'private');
  expect(node.run('prepare-node').status).toBe(1);
});

test('the scripts get the variables and secrets of their node', () => {
  const script =
    'echo $MOULT_NODE $MOULT_NODE_ID $MOULT_ZONE $MOULT_ADDRESS $MOULT_MEMBERS $MOULT_SERVICE_VERSION; cat "$MOULT_SECRETS/ADMIN_PASSWORD"';
  const node = nodeWith({ ...data, 'service-address': '10.0.1.1', 'scripts/create.configure': script });
  expect(node.run('prepare-node').stdout).toBe(
    'db-1 2 eu-west-1b 10.0.1.1 10.0.1.16 10.0.1.1 10.0.3.16 1.2.3\n0a1b',
  );
});

test('a failing script is reported with its name and last output, and is repeated at the next start', () => {
  const node = nodeWith({
    ...newCluster,
    'scripts/create.bootstrap': '#!/bin/bash\necho {1..3}; echo no room >&2; exit 3',
  });
  expect(node.run('prepare-node').stderr).toContain(
    'create.bootstrap failed with exit code 3; last output: 1 2 3 no room\n',
  );
  expect(node.markers()).toEqual([]);
});

test.each([
  ['10.0.1.16', 'configure ledger\nbootstrap ledger\ninitialize ledger\nconfigure ledger\n'],
  ['10.0.3.16', 'configure ledger\nbootstrap ledger\nconfigure ledger\n'],
])('only the first node initializes the cluster, and only once: %s', (address, calls) => {
  const node = nodeWith({ ...newCluster, 'service-address': address });
  node.run('prepare-node');
  expect(node.read('run/unfinished')).toContain('first start');
  node.write('data/ledger/log/1.db', '');
  for (const program of ['finish-first-start', 'prepare-node', 'finish-first-start'])
    expect(node.run(program).status).toBe(0);
  expect([node.read('calls'), node.markers(), node.read('run/unfinished')]).toEqual([
    calls,
    ['founded'],
    null,
  ]);
});

test('a first start is unfinished until its script has succeeded', () => {
  const script =
    'cat "$MOULT_CONFIG/../unfinished" >>../../seen; [ -e tried ] || { touch tried; echo too early; exit 2; }';
  const node = nodeWith({ ...data, ...founded, 'data/rejoin': '', 'scripts/create.rejoin.finish': script });
  node.run('prepare-node');
  expect(node.run('finish-first-start').status).toBe(0);
  expect(node.read('seen')).toBe(
    'its first start is not complete\ncreate.rejoin.finish failed with exit code 2; last output: too early\n',
  );
  expect(node.markers()).toEqual(['founded']);
});

test('a healthy member is told which node rejoins, unless its image cannot rejoin', () => {
  const files = {
    ...data,
    'scripts/create.rejoin.remove': 'echo $MOULT_REJOINING_ID $MOULT_REJOINING_ADDRESS',
  };
  const results = ['yes', 'no'].map((canRejoin) => {
    const node = nodeWith(files, canRejoin);
    node.run('prepare-node');
    return node.run('run-script', 'rejoin.remove', '10.0.1.1');
  });
  expect(results).toMatchObject([
    { status: 0, stdout: '2 10.0.1.1\n' },
    { status: 1, stderr: 'create.rejoin.remove failed: this image was built without create.rejoin\n' },
  ]);
});

const withLogins = {
  'description.sh': `service=ledger data_pattern='log/*.db' generated_secrets=ADMIN_PASSWORD has_certificates=no can_rejoin=yes shared_secret=ADMIN_PASSWORD`,
  'scripts/create.configure': 'ls "$MOULT_SECRETS"',
};

test.each([
  ['an older cluster', { ...data, ...founded }, 'ADMIN_PASSWORD\n'],
  ['an older cluster that rebuilds it', { ...founded, 'data/rejoin': '' }, 'ADMIN_PASSWORD\n'],
  ['a new cluster', newCluster, ''],
  ['a cluster that has ended it', { ...data, 'metadata.sh': guest.replace('0a1b', 'ended-0a1b') }, ''],
])('a node of %s gets the shared password at every start, or at none', (_what, files, secrets) => {
  const node = nodeWith({ ...withLogins, ...files });
  for (let start = 0; start < 2; start += 1)
    expect(node.run('prepare-node')).toMatchObject({ status: 0, stdout: secrets });
});

test("a login's script gets the password from standard input, and keeps its outputs and its exit code", () => {
  const node = nodeWith({
    ...data,
    'scripts/create.applications.issue': 'echo "$MOULT_PASSWORD"; echo refused >&2; exit 3',
    issue: '#!/bin/sh\nprintf 0a1b | /usr/lib/moult/run-script applications.issue',
  });
  node.run('prepare-node');
  expect(node.run('issue')).toMatchObject({ status: 3, stdout: '0a1b\n', stderr: 'refused\n' });
});

test.each([...programs, 'install-service', '../install-guest.sh', '../test-node.sh'])(
  '%s follows the rules for scripts',
  (name) => {
    expect(shellViolations(join(recipe, 'files', name))).toEqual([]);
  },
);
