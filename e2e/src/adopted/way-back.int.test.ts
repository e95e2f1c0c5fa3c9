import { DescribeInstancesCommand } from '@aws-sdk/client-ec2';
import { expectHalt, expectReason } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Ended, OwnersCluster } from './owners-cluster.js';

let owner: OwnersCluster;
let images: Readonly<Record<'crashing' | 'unsafe', string>>;
let firstRoots: readonly string[];

const dropIns = '/etc/systemd/system/etcd.service.d';

/** A script that breaks the etcd unit, so that it stays in a restart loop. */
const crashing = String.raw`printf '[Service]\nRestart=always\nRestartSec=2\nExecStart=\nExecStart=/usr/bin/etcd --config-file /etc/missing.yml\n' >${dropIns}/zz.conf`;

/** A script that removes the data volume from fstab, so that etcd starts on the root volume before user data mounts the data volume. */
const unsafe = String.raw`sed -i /etcd-data/d /etc/fstab
chown etcd /var/lib/etcd
printf '[Service]\nEnvironment=ETCD_DATA_DIR=/var/lib/etcd/member-data\nEnvironmentFile=-/etc/default/etcd-node\n' >${dropIns}/data.conf`;

beforeAll(async () => {
  owner = await OwnersCluster.make('etcd', (line) => process.stdout.write(`${line}\n`));
  images = {
    crashing: await owner.derive(owner.images.v2, 'crashing', crashing),
    unsafe: await owner.derive(owner.images.v2, 'mounted-late', unsafe),
  };
  await owner.onNodes('until etcdctl endpoint health; do sleep 1; done');
  await adopt();
  firstRoots = await roots();
  // Simulates an IAM policy that does not allow launching a trial instance, so each upgrade has to accept its image.
  const operations = ['RunInstances', 'CreateSecurityGroup'];
  owner.place.local?.faults.add({ kind: 'error', operations, code: 'UnauthorizedOperation' });
});

afterAll(async () => {
  await owner[Symbol.asyncDispose]();
});

async function adopt(): Promise<void> {
  const command = ['adopt', 'kv', '--tag', 'Role=etcd', '--reached-at', 'private'];
  const adopted = await owner.moult([...command, '--terraform', 'ignores-ami', '--yes']);
  expect(adopted.code, adopted.said).toBe(0);
}

async function roots(): Promise<readonly string[]> {
  const InstanceIds = Object.values(await owner.nodes()).map(({ instance }) => instance);
  const { Reservations = [] } = await owner.place.clients.ec2Reads.send(
    new DescribeInstancesCommand({ InstanceIds }),
  );
  return Reservations.flatMap(({ Instances = [] }) => Instances)
    .flatMap(({ BlockDeviceMappings = [], RootDeviceName }) =>
      BlockDeviceMappings.filter(({ DeviceName }) => DeviceName === RootDeviceName),
    )
    .map(({ Ebs }) => Ebs?.VolumeId ?? '')
    .toSorted();
}

function upgrade(image: string, killAt?: RegExp): Promise<Ended> {
  const command = ['cluster', 'upgrade', 'kv', '--image', image, '--service-version', '3.5.30'];
  return owner.moult([...command, '--accept-loss', image], (line, stop) => {
    if (killAt?.test(line) === true) stop('SIGKILL');
  });
}

async function expectOldRoots(): Promise<void> {
  expect(await roots()).toEqual(firstRoots);
  // Checks the members through `moult status`. A reattached root volume prints no SSH host keys, so only Moult, which has pinned them, can
  // log in.
  const { data } = await owner.moult(['cluster', 'status', 'kv', '--json']);
  const member = { answer: { healthy: true, version: '3.4.23' } };
  expect(JSON.parse(data)).toMatchObject({ members: [member, member, member] });
}

/** Runs `rollback`, and returns the seconds until the member runs on its old root. */
async function timeRollback(): Promise<number> {
  const begun = Date.now();
  let seconds = Infinity;
  const end = await owner.moult(['cluster', 'rollback', 'kv'], (line) => {
    if (/start-service +✓/.test(line)) seconds = (Date.now() - begun) / 1000;
  });
  expect(end.code, end.said).toBe(0);
  const total = (Date.now() - begun) / 1000;
  process.stdout.write(`rollback: member back after ${String(seconds)} s, done after ${String(total)} s\n`);
  return seconds;
}

test('without a trial, an image is refused before any member stops', async () => {
  const command = ['cluster', 'upgrade', 'kv', '--image', images.unsafe, '--service-version', '3.5.30'];
  expectReason(await owner.moult(command), 'image-unchecked');
  await expectOldRoots();
});

test('a unit in a restart loop halts the upgrade with its log, and rollback reattaches the old root', async () => {
  const halted = await upgrade(images.crashing);
  expectReason(halted, 'halted');
  expect(halted.said).toMatch(/halted at .*missing\.yml/);
  expect(await timeRollback()).toBeLessThan(120);
  await expectOldRoots();
});

test('after release and adopt, the node that was rolled back is known by its old image and host key', async () => {
  expect((await owner.moult(['cluster', 'release', 'kv'])).code).toBe(0);
  await adopt();
  const { data } = await owner.moult(['cluster', 'plan', 'kv', '--image', images.crashing, '--json']);
  const move = { was: { image: owner.images.v1 } };
  expect(JSON.parse(data)).toMatchObject({ roll: { moves: [move, move, move] } });
});

test('after kill -9 status reports that the runner is gone, and rollback needs no pause', async () => {
  await upgrade(images.crashing, /replace-root +✓/);
  const { said } = await owner.moult(['cluster', 'status', 'kv']);
  expect(said).toContain('next: npx moult cluster resume kv');
  expect(await timeRollback()).toBeLessThan(120);
  await expectOldRoots();
});

// Safety rule: a member never keeps running after a start without its data.
test('without a trial, an empty start while the runner is dead sends the node back', async () => {
  await upgrade(images.unsafe, /replace-root +✓/);
  const halted = await upgrade(images.unsafe);
  expectHalt(halted, { step: 'retire-old', gate: 'new-root-kept', cause: 'check-failed' });
  expect(halted.said).toContain('RequiresMountsFor=/var/lib/etcd');
  await expectOldRoots();
});
