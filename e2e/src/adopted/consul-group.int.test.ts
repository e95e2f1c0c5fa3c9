import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  CreateReplaceRootVolumeTaskCommand,
  DescribeInstancesCommand,
  DescribeVolumesCommand,
} from '@aws-sdk/client-ec2';
import { GroupSuspension } from '@moult/aws/internal';
import { createBuildSubnet, expectReason } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { type Ended, OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';
import { expectUpgradeBlocker } from './upgrade-blocker.js';

// These tests follow the adoption guide for Consul servers in one Auto Scaling group, with their data on the root volumes.

let owner: OwnersCluster;
let application: OwnersTraffic;
let ids: readonly string[];
let subnet: string;
let image: string;

beforeAll(async () => {
  owner = await OwnersCluster.make('consul-group', print);
  const nodes = Object.values(await owner.nodes());
  ids = nodes.map(({ instance }) => instance).toSorted();
  application = new OwnersTraffic(
    'consul',
    nodes.map(({ address }) => address),
    owner.token,
  );
  await vi.waitUntil(() => application.writes > 10, { timeout: 120_000 });
  subnet = await createBuildSubnet(owner.place.clients.ec2);
});

afterAll(async () => {
  await application[Symbol.asyncDispose]();
  await owner[Symbol.asyncDispose]();
});

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

const done = ({ code, said }: Ended): void => expect(code, said).toBe(0);

async function group(): Promise<{
  readonly instances: readonly string[];
  readonly suspended: readonly string[];
}> {
  using groups = new GroupSuspension(owner.place.access.client);
  const [found] = await groups.describe(['consul']);
  if (found === undefined) throw new Error('The group does not exist.');
  const { instances, suspended } = found;
  const inService = instances.filter(({ lifecycle, healthy }) => healthy && lifecycle === 'InService');
  return { instances: inService.map(({ id }) => id).toSorted(), suspended };
}

/** The state of the Auto Scaling group before Moult touched it: its instances and its suspended processes. */
const untouched = () => ({ instances: ids, suspended: ['AZRebalance'] });

const adopt = [
  'adopt',
  'kv',
  '--tag',
  'Role=consul',
  '--reached-at',
  'private',
  '--terraform',
  'none',
  '--yes',
];

async function build(script: string): Promise<Ended> {
  const file = await owner.keep('install.sh', script);
  const options = ['--name', 'kv', '--root-size', '10', '--subnet', subnet];
  return owner.moult(['build', '--base', '/images/stock', '--script', file, ...options], print);
}

test('the data is moved off the root volumes while the group is suspended', async () => {
  await expectUpgradeBlocker(owner, adopt, 'data-on-root');
  done(await owner.moult([...adopt, '--move-data'], print));
  const calls =
    owner.place.local?.calls({ action: ['SuspendProcesses', 'AttachVolume', 'ResumeProcesses'] }) ?? [];
  // Skips the first API call, which Terraform made, and compares only Moult's calls.
  const actions = new Set(calls.slice(1).map(({ action }) => action));
  expect([...actions]).toEqual(['SuspendProcesses', 'AttachVolume', 'ResumeProcesses']);
  expect(calls.at(-1)?.action).toBe('ResumeProcesses');
  expect(await group()).toEqual(untouched());
});

test('a failing install script shows its output and produces no image', async () => {
  const failed = await build('echo first-line\necho second-line >&2\nexit 3\n');
  expectReason(failed, 'provisioning');
  expect(failed.said).toContain('first-line');
  expect(failed.said).toContain('second-line');
  expect([failed.code, failed.data]).toEqual([1, '']);
});

/** The lines that the adoption guide adds to an image after `--move-data`, so that Consul waits for its data volume. */
const waitForData = `echo 'LABEL=moult-data /opt/consul/data ext4 defaults,nofail 0 2' >>/etc/fstab
mkdir /etc/systemd/system/consul.service.d
cat >/etc/systemd/system/consul.service.d/data.conf <<'UNIT'
[Unit]
RequiresMountsFor=/opt/consul/data
ConditionPathIsMountPoint=/opt/consul/data
UNIT
`;

test('a stock image and a Bash script saved on Windows produce an image, which the same script then reuses', async () => {
  const script =
    (await readFile(join(import.meta.dirname, 'consul-group/image/install.sh'), 'utf8')) + waitForData;
  const built = await build(`\uFEFF${script.replaceAll('\n', '\r\n')}`);
  done(built);
  image = built.data;
  expect(image).toMatch(/^ami-[0-9a-f]+$/);
  expect((await build(script)).data).toBe(image);
});

// Safety rule: the Auto Scaling group must be suspended. Otherwise it terminates an instance whose root volume is being replaced, as the
// last test shows.
test('an upgrade keeps every instance, also if it is killed while a node is out', async () => {
  const upgrade = ['cluster', 'upgrade', 'kv', '--image', image];
  const killed = await owner.moult(upgrade, (line, stop) => {
    print(line);
    if (/ take-down +✓/.test(line)) stop('SIGKILL');
  });
  expect(killed.code, killed.said).toBeUndefined();
  expect((await group()).suspended).toContain('ReplaceUnhealthy');
  done(await owner.moult(upgrade, print));
  expect(await group()).toEqual(untouched());
  const which = new DescribeInstancesCommand({ InstanceIds: [...ids] });
  const { Reservations = [] } = await owner.place.clients.ec2Reads.send(which);
  const instances = Reservations.flatMap(({ Instances = [] }) => Instances);
  expect(instances.map(({ ImageId, State }) => [ImageId, State?.Name])).toEqual(
    ids.map(() => [image, 'running']),
  );
  expect(await owner.drift()).toBe('nothing');
});

test('no acknowledged write was lost', async () => {
  print(`${String(application.writes)} writes`);
  expect(application.writes).toBeGreaterThan(100);
  expect(await application.lost()).toEqual([]);
});

test('without the suspension the group replaces an instance that gets a new root volume, and its data volume remains', async () => {
  const { ec2, ec2Reads } = owner.place.clients;
  const [InstanceId = '', ...others] = ids;
  await ec2.send(
    new CreateReplaceRootVolumeTaskCommand({ InstanceId, ImageId: image, DeleteReplacedRootVolume: true }),
  );
  const newcomers = async () => (await group()).instances.filter((id) => !ids.includes(id));
  const polling = { timeout: 180_000, interval: 1_000 };
  await expect.poll(newcomers, polling).toHaveLength(1);
  expect((await group()).instances.filter((id) => ids.includes(id))).toEqual(others);
  const Filters = [{ Name: 'tag:Name', Values: ['*-data'] }];
  const states = async () =>
    (await ec2Reads.send(new DescribeVolumesCommand({ Filters }))).Volumes?.map(
      ({ State }) => State,
    ).toSorted();
  await expect.poll(states, polling).toEqual(['available', 'in-use', 'in-use']);
});
