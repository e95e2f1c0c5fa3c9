import { readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { GetObjectCommand, ListBucketsCommand, ListObjectsV2Command } from '@aws-sdk/client-s3';
import { createBuildSubnet } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Ended, OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { installScript, issue, provision, tlsClient } from './provisioned/provision.js';
import { expectUpgradeBlocker } from './upgrade-blocker.js';

// In these tests, a user installs etcd on stock instances over SSH, with a certificate per node, then follows the adoption guide without
// any manual repair.

let owner: OwnersCluster;
let application: OwnersTraffic;
let keys: Readonly<Record<string, string>>;
let variables: Readonly<Record<string, string>>;
let dropIn: string;
let image: string;
let firstNode: string;
const output: string[] = [];

const print = (line: string): void => void process.stdout.write(`${line}\n`);

beforeAll(async () => {
  owner = await OwnersCluster.make('provisioned', print);
  owner.workingFolder = dirname(owner.identity);
  const ca = await issue('ca');
  const operator = await issue('operator', ca);
  variables = {
    ETCDCTL_CACERT: await owner.keep('ca.pem', ca.cert),
    ETCDCTL_CERT: await owner.keep('operator.pem', operator.cert),
    ETCDCTL_KEY: await owner.keep('operator-key.pem', operator.key),
  };
  keys = await provision(owner, ca);
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  application = new OwnersTraffic(tlsClient(ca, operator), addresses);
  await application.served();
});

afterAll(async () => {
  await application[Symbol.asyncDispose]();
  await owner[Symbol.asyncDispose]();
});

async function moult(command: string, stopAt?: RegExp, signal?: NodeJS.Signals): Promise<Ended> {
  const onLine = (line: string, stop: (signal?: NodeJS.Signals) => void): void => {
    print(line);
    if (stopAt?.test(line) === true) stop(signal);
  };
  const ended = await owner.moult(command.split(' '), onLine, variables);
  output.push(ended.said, ended.data);
  return ended;
}

async function succeeds(command: string): Promise<Ended> {
  const ended = await moult(command);
  expect(ended.code, ended.said).toBe(0);
  return ended;
}

const toNewImage = (verb: string): string => `cluster ${verb} kv --image ${image} --service-version 3.5.16`;

test('adopt proposes each node’s files, and asks for the program and the unit to be in the image', async () => {
  const adopt = 'adopt kv --tag Role=etcd --reached-at private --terraform ignores-ami --yes';
  output.push(await expectUpgradeBlocker(owner, adopt.split(' '), 'files-missing', variables));
  const { data, said } = await succeeds(`${adopt} --yes-missing-programs --carry /etc/backup.conf --json`);
  const nodes = Object.keys(keys).map((name) => {
    const tls = ['ca', `${name}-key`, name, 'first'].map((file) => `/etc/ssl/etcd/${file}.pem`);
    return { name, files: ['/etc/backup.conf', '/etc/etcd.env', ...tls] };
  });
  expect(JSON.parse(data)).toMatchObject({
    cluster: {
      nodes: expect.arrayContaining(nodes.map((node) => expect.objectContaining(node) as unknown)) as unknown,
    },
  });
  dropIn =
    said
      .match(/^ +(\[Unit\]|\w+=!?\/var\/lib\/etcd.*)$/gm)
      ?.slice(-4)
      .map((line) => line.trim())
      .join('\n') ?? '';
});

test('the install script with the printed drop-in makes an image, and the plan lists what is overwritten', async () => {
  const folder = '/etc/systemd/system/etcd.service.d';
  const text = `${await installScript('trixie')}mkdir ${folder}\necho '${dropIn}' >${folder}/data.conf\n`;
  const script = await owner.keep('install.sh', text);
  const subnet = await createBuildSubnet(owner.place.clients.ec2);
  const built = await succeeds(
    `build --base ${owner.images.v1} --script ${script} --name own-provisioned --subnet ${subnet}`,
  );
  image = built.data.trim();
  await succeeds(`cluster check-image kv --image ${image}`);
  const { code, said } = await moult(toNewImage('plan'));
  expect(code, said).toBe(2);
  // The plan lists /etc/etcd.env twice: as copied to the new root volume, and as overwriting the image's version.
  expect(said.match(/^ +\/etc\/etcd\.env$/gm)).toHaveLength(2);
  expect(said.match(/^ +\/etc\/backup\.conf$/gm)).toHaveLength(1);
});

// Safety rule: etcd must not start on a new root volume before Moult has copied the node's own configuration there, or it would run on its
// data with the image's defaults.
test('while the runner is dead, the new root has its data mounted and does not start etcd', async () => {
  const killed = await moult(toNewImage('upgrade'), /replace-root +✓/, 'SIGKILL');
  [firstNode = ''] = /etcd\d(?=.*replace-root +✓)/.exec(killed.said) ?? [];
  expect(Object.keys(keys), killed.said).toContain(firstNode);
  const waits = `set -ex
timeout 60 sh -c 'until [ "$(systemctl show -p ConditionTimestampMonotonic --value etcd)" != 0 ]; do sleep 1; done'
grep -q unconfigured /etc/etcd.env
[ "$(stat -c %U:%a /var/lib/etcd/.moult-files)" = root:600 ]
[ "$(systemctl show -p ExecMainStartTimestampMonotonic --value etcd)" = 0 ]`;
  await owner.onNodes(waits, [firstNode]);
  // User data may change the owner of the whole volume. The next run must then accept the archive by its digest.
  await owner.onNodes('chown etcd /var/lib/etcd/.moult-files', [firstNode]);
});

test('the run is resumed for one node, and rolled back after a file has changed on the new root', async () => {
  const stopped = await moult(toNewImage('upgrade'), /retire-old +✓/);
  expect(stopped.code, stopped.said).toBe(130);
  await owner.onNodes('echo changed >>/etc/backup.conf', [firstNode]);
  await succeeds('cluster rollback kv');
});

test('the second upgrade brings every node its own files, and the change has survived both ways', async () => {
  await succeeds(toNewImage('upgrade'));
  for (const [name, key] of Object.entries(keys)) {
    const checks = `set -ex
cd /etc/ssl/etcd
etcd --version | grep -q 3.5.16
[ "$(echo $(cat /etc/backup.conf))" = '${name}${name === firstNode ? ' changed' : ''}' ]
[ "$(echo $(stat -c %U:%G:%a . ${name}-key.pem))" = 'etcd:etcd:700 etcd:etcd:400' ]
[ "$(readlink ${name}.pem)" = first.pem ]
[ ! -e /var/lib/etcd/.moult-files ]
printf '%s' '${key}' | cmp - ${name}-key.pem`;
    await owner.onNodes(checks, [name]);
  }
  expect(await owner.drift()).toBe('nothing');
});

test('no acknowledged write was lost', async () => {
  expect(await application.lost()).toEqual([]);
  expect(application.writes).toBeGreaterThan(100);
  print(`${String(application.writes)} acknowledged writes`);
});

async function stateObjects(): Promise<readonly string[]> {
  const { s3 } = owner.place.clients;
  const { Buckets = [] } = await s3.send(new ListBucketsCommand({}));
  const Bucket = Buckets.find(({ Name }) => Name?.startsWith('moult-state'))?.Name;
  const { Contents = [] } = await s3.send(new ListObjectsV2Command({ Bucket }));
  const texts: string[] = [];
  for (const { Key } of Contents)
    texts.push(
      (await (await s3.send(new GetObjectCommand({ Bucket, Key }))).Body?.transformToString()) ?? '',
    );
  return texts;
}

test('no node’s key is in the output, the state bucket or a local file', async () => {
  const entries = await readdir(owner.workingFolder, { recursive: true, withFileTypes: true });
  const paths = entries.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name));
  const files = paths
    .filter((path) => !path.includes('/.terraform/'))
    .map((path) => readFile(path, 'latin1'));
  const everything = [...output, ...(await stateObjects()), ...(await Promise.all(files))].join('\n');
  expect(paths.join()).toContain('report.json');
  expect(everything).toContain('/etc/ssl/etcd/etcd1-key.pem');
  const secrets = Object.values(keys).flatMap((key) => [key.split('\n')[1] ?? '', btoa(key)]);
  expect(secrets.filter((secret) => everything.includes(secret))).toEqual([]);
});
