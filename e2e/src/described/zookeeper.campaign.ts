import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TeamFolder } from '../own-cluster/team-folder.js';
import { DescribedCluster, locateShipped } from './described-cluster.js';
import { type RefusingProxy, startRefusingProxy } from './refusing-proxy.js';

const timeout = 1_200_000;
const [before, after] = ['3.8.6', '3.9.6'];

let team: TeamFolder;
let proxy: RefusingProxy;
let cluster: DescribedCluster;
const written: string[] = [];

beforeAll(async () => {
  proxy = await startRefusingProxy();
  team = await TeamFolder.installPacked();
  const path = locateShipped('zookeeper');
  cluster = await DescribedCluster.define(team, { name: 'zookeeper', path, version: before });
  team.variables = { ...team.variables, ...proxy.variables };
  await team.write('jvm.options', '-Xmx333m -XX:+PrintCommandLineFlags\n');
  await team.edit(`'${before}' },`, `'${before}', settings: { 'jute.maxbuffer': 4194304 } },`);
  await team.edit(
    'nodes: 3,',
    "nodes: 3, image: { files: [{ from: 'jvm.options', to: '/etc/zookeeper/jvm.options' }] },",
  );
  return () => cluster[Symbol.asyncDispose]();
}, timeout);
afterAll(async () => {
  proxy.close();
  await team[Symbol.asyncDispose]();
});

/** Runs ZooKeeper's client on a node's instance, with the files of `access issue`, and returns its output and exit code. */
async function runClient(node: string, words: string, login: 'application' | 'anonymous' = 'application') {
  const read = (name: string) => readFile(join(team.path, 'shop', name), 'utf8');
  const jaas = `Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="${await read('user')}" password="${await read('password')}"; };`;
  return cluster.lab.root(
    node,
    `echo '${await read('ca.pem')}' >/tmp/ca.pem
echo '${login === 'anonymous' ? '' : jaas}' >/tmp/login
timeout 60 zookeeper-cli /tmp/login /tmp/ca.pem -server "$(cat /run/moult/service-address):2281" ${words} 2>&1; echo "exit $?"`,
  );
}

async function issueAccess() {
  await rm(join(team.path, 'shop'), { recursive: true, force: true });
  await team.moult('access dev issue shop --out shop');
}

async function write(name: string) {
  expect(await runClient('zookeeper-1', `create /${name}`)).toContain(`Created /${name}`);
  written.push(name);
}

async function expectWhole() {
  const znodes = `[${[...written, 'zookeeper'].toSorted().join(', ')}]`;
  for (const node of ['zookeeper-1', 'zookeeper-2', 'zookeeper-3'])
    expect((await runClient(node, 'ls /')).replace('moult, ', '')).toContain(znodes);
  expect(await team.moult('status dev')).not.toContain('next:');
}

// These tests depend on each other, and run in order.
test(
  'a created cluster accepts the issued login, and refuses anonymous and plaintext clients',
  { timeout },
  async () => {
    await cluster.build();
    expect(await team.moult('apply dev --yes')).not.toContain('unencrypted');
    await issueAccess();
    await write('created');
    expect(await runClient('zookeeper-2', 'create /anonymous', 'anonymous')).toMatch(
      /Session closed|SessionClosed/,
    );
    const plaintext = `timeout 15 java -cp '/opt/zookeeper/conf:/opt/zookeeper/lib/*' -Dzookeeper.fips-mode=false -Djava.security.auth.login.config=/tmp/login org.apache.zookeeper.ZooKeeperMain -server 127.0.0.1:2281,127.0.0.1:2181 create /plaintext 2>&1 || echo refused`;
    expect(await cluster.lab.root('zookeeper-1', plaintext)).toContain('refused');
    await expectWhole();
  },
);

test(
  'a created cluster has its JVM options, and stores a znode above the default limit',
  { timeout },
  async () => {
    const { lab } = cluster;
    const log = await lab.root('zookeeper-1', 'journalctl -u zookeeper -o cat | grep -F MaxHeapSize');
    expect(log).toMatch(/MaxHeapSize=3(49|50)\d{6} /);
    await lab.root('zookeeper-1', `printf 'create /large %02000000d\\nquit\\n' 0 >/tmp/commands`);
    expect(await runClient('zookeeper-1', '</tmp/commands')).toContain('Created /large');
    expect(await runClient('zookeeper-2', 'stat /large')).toContain('dataLength = 2000000');
    await runClient('zookeeper-2', 'delete /large');
  },
);

test("a created cluster keeps applications from Moult's marker", { timeout }, async () => {
  const expectProtected = async () => {
    for (const words of ['set /moult other', 'delete /moult/keep', 'setAcl /moult world:anyone:cdrwa'])
      expect(await runClient('zookeeper-1', words)).toContain('Insufficient permission');
    expect(await runClient('zookeeper-1', 'delete /moult')).toContain('Node not empty');
  };
  await expectProtected();

  // Without the marker, the ensemble is like one that an older Moult created.
  await cluster.lab.root(
    'zookeeper-1',
    'cd /run/moult-service; zookeeper-cli config/admin.jaas secrets/ca.pem -server 127.0.0.1:2281 deleteall /moult',
  );
  expect(await cluster.addMissingProtections()).toEqual([['missing', 'present']]);
  await expectProtected();
});

test("a created cluster keeps ZooKeeper's user from the node's role", { timeout }, async () => {
  await cluster.expectRoleDenied();
});

test('a created cluster resumes a killed upgrade', { timeout }, async () => {
  await team.edit(before, after);
  await cluster.build();
  await team.killMoult('apply dev --yes', /attach-volume .*✓/);
  await team.moult('apply dev --yes');
  expect((await team.moult('status dev')).match(/zookeeper-\d .*3\.9\.6/g)).toHaveLength(3);
  await write('upgraded');
  await expectWhole();
});

test('a created cluster rolls back', { timeout }, async () => {
  await team.moult('rollback dev');
  await team.edit(after, before);
  // The last build removed the pin of the old version.
  await cluster.build();
  expect((await team.moult('status dev')).match(/zookeeper-\d .*3\.8\.6/g)).toHaveLength(3);
  await expectWhole();
});

test(
  'a created cluster recovers from a deleted volume, whose member does not vote while it is empty',
  { timeout },
  async () => {
    await cluster.deleteVolume('zookeeper-3');
    await team.moult('replace dev zookeeper-3 --yes');
    const log = await team.moult('logs dev zookeeper-3 --since 15m');
    expect(log).toContain('Unexpected empty data tree');
    expect(log).not.toContain('as a member of a new cluster');
    await expectWhole();
  },
);

test('a created cluster restores a backup after its data was deleted', { timeout }, async () => {
  await team.moult('backup dev');
  await team.moult('destroy dev --yes --delete-data');
  await team.moult('restore dev --yes');
  await issueAccess();
  await write('restored');
  await expectWhole();
});
