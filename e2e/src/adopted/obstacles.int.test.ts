import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  DeregisterImageCommand,
  DescribeImagesCommand,
  DescribeVolumesCommand,
  ModifyVolumeCommand,
  RegisterImageCommand,
} from '@aws-sdk/client-ec2';
import { DeleteObjectCommand, ListBucketsCommand, PutObjectCommand } from '@aws-sdk/client-s3';
import { expectReason, expectReasons } from '@moult/laboratory';
import type { Reason } from '@moult/service';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { OwnersTraffic } from './owners-traffic.js';
import { type Ended, OwnersCluster } from './owners-cluster.js';
import { expectUpgradeBlocker } from './upgrade-blocker.js';

// These tests cover the blockers of an adoption, and how the cluster's owner fixes each one.

let owner: OwnersCluster;
let application: OwnersTraffic;

beforeAll(async () => {
  owner = await OwnersCluster.make('etcd', (line) => process.stdout.write(`${line}\n`));
  application = new OwnersTraffic(
    'etcd',
    Object.values(await owner.nodes()).map(({ address }) => address),
  );
  await application.served();
  await owner.onNodes(healthy);
});

afterAll(async () => {
  await application[Symbol.asyncDispose]();
  for (const ImageId of registered)
    await owner.place.clients.ec2.send(new DeregisterImageCommand({ ImageId }));
  await owner[Symbol.asyncDispose]();
});

const adopt = [
  ...['adopt', 'kv', '--tag', 'Role=etcd', '--reached-at', 'private'],
  ...['--terraform', 'ignores-ami', '--yes'],
];
const plan = (image: string) => ['cluster', 'plan', 'kv', '--image', image, '--service-version', '3.5.30'];

/** Expects exit code 4 with this reason, and output that names `detail`. */
function refused(ended: Ended, reason: Reason, detail = ''): void {
  expectReason(ended, reason);
  expect(ended.said).toContain(detail);
  expect(ended.code).toBe(4);
}

const done = ({ code, said }: Ended): void => expect(code, said).toBe(0);

/** Waits until the member is healthy, and prints the reason if it does not start. */
const healthy = `tries=0
until etcdctl endpoint health 2>/dev/null; do
  tries=$((tries + 1))
  [ "$tries" -lt 40 ] || { systemctl status etcd; journalctl -q -u etcd -n 40 -o cat --no-pager; exit 1; } >&2
  sleep 1
done`;

/** Images to deregister afterwards: this checkout's image store outlives the local cloud. */
const registered: string[] = [];

/** Registers a copy of the test cluster's target image under another name, with another root volume size or architecture. */
async function likeV2(name: string, of: { readonly GiB?: number; readonly arch?: 'arm64' }): Promise<string> {
  const { ec2, ec2Reads } = owner.place.clients;
  const { Images = [] } = await ec2Reads.send(new DescribeImagesCommand({ ImageIds: [owner.images.v2] }));
  const [{ RootDeviceName, BlockDeviceMappings = [] } = {}] = Images;
  const root = BlockDeviceMappings.find(({ DeviceName }) => DeviceName === RootDeviceName)?.Ebs;
  const Ebs = { SnapshotId: root?.SnapshotId, VolumeSize: of.GiB ?? root?.VolumeSize };
  const { ImageId = '' } = await ec2.send(
    new RegisterImageCommand({
      // Make the image name unique, because a killed test run may have left an image with the same name in the local cloud's image store.
      Name: `${name}-${randomUUID().slice(0, 8)}`,
      RootDeviceName,
      Architecture: of.arch ?? 'x86_64',
      VirtualizationType: 'hvm',
      EnaSupport: true,
      BlockDeviceMappings: [{ DeviceName: RootDeviceName, Ebs }],
    }),
  );
  registered.push(ImageId);
  return ImageId;
}

test('an unreachable member', async () => {
  await owner.onNodes('systemctl kill -s STOP etcd', ['etcd-c']);
  const ended = await owner.moult(adopt);
  await owner.onNodes(`systemctl kill -s CONT etcd\n${healthy}`, ['etcd-c']);
  refused(ended, 'api-unreachable', 'etcd-c');
});

/** Turns the member on this instance into a non-voting learner. */
const toLearner = String.raw`set -e
. /etc/default/etcd-node
export ETCDCTL_ENDPOINTS=$(echo "$ETCD_INITIAL_CLUSTER" | tr , '\n' | grep -v "^$ETCD_NAME=" | sed 's/.*=//; s/2380/2379/' | paste -sd,)
own() { etcdctl member list | sed -n "s/^\([0-9a-f]*\), .*, $ETCD_NAME, .*/\1/p"; }
until etcdctl member remove "$(own)"; do sleep 1; done
systemctl stop etcd
rm -rf "$ETCD_DATA_DIR/member"
mkdir -p /run/systemd/system/etcd.service.d
printf '[Service]\nEnvironment=ETCD_INITIAL_CLUSTER_STATE=existing\n' >/run/systemd/system/etcd.service.d/joins.conf
systemctl daemon-reload
until etcdctl member add "$ETCD_NAME" --learner --peer-urls="$ETCD_INITIAL_ADVERTISE_PEER_URLS"; do sleep 1; done
systemctl start etcd
until [ -n "$(own)" ]; do sleep 1; done
`;

const promoted = String.raw`. /etc/default/etcd-node
export ETCDCTL_ENDPOINTS=$(echo "$ETCD_INITIAL_CLUSTER" | tr , '\n' | grep -v "^$ETCD_NAME=" | sed 's/.*=//; s/2380/2379/' | paste -sd,)
until etcdctl member promote "$(etcdctl member list | sed -n "s/^\([0-9a-f]*\), .*, $ETCD_NAME, .*/\1/p")"; do sleep 1; done
`;

test('a non-voting member', async () => {
  await owner.onNodes(toLearner, ['etcd-c']);
  const ended = await owner.moult(adopt);
  await owner.onNodes(promoted, ['etcd-c']);
  refused(ended, 'learner', 'etcdctl member promote');
});

test('members that require authentication and reject the given credentials', async () => {
  await owner.onNodes('etcdctl user add root:right && etcdctl auth enable', ['etcd-a']);
  const without = await owner.moult(adopt);
  const wrong = { ETCDCTL_USER: 'root', ETCDCTL_PASSWORD: 'wrong' };
  const unknown = await owner.moult(adopt, undefined, wrong);
  await owner.onNodes('etcdctl --user root:right auth disable', ['etcd-a']);
  refused(without, 'not-let-in', 'ETCDCTL_USER');
  refused(unknown, 'not-let-in', 'ETCDCTL_USER');
});

test('data volumes that are not separate Terraform resources', async () => {
  const state = JSON.parse(await owner.terraform('state', 'pull')) as { resources: { type: string }[] };
  const resources = state.resources.filter(({ type }) => type !== 'aws_volume_attachment');
  const file = await owner.keep('state.json', JSON.stringify({ ...state, resources }));
  const said = await expectUpgradeBlocker(owner, [...adopt, '--terraform-state', file], 'inline-data-volume');
  expect(said).toContain('to = aws_volume_attachment.');
});

test('a drop-in that was written after the first boot', async () => {
  const dropIn = '/etc/systemd/system/etcd.service.d/limits.conf';
  const write = `mkdir -p $(dirname ${dropIn}) && printf '[Service]\\nLimitNOFILE=40000\\n' >${dropIn}`;
  await owner.onNodes(`${write} && systemctl daemon-reload`, ['etcd-a']);
  const said = await expectUpgradeBlocker(owner, adopt, 'files-missing');
  await owner.onNodes(`rm ${dropIn} && systemctl daemon-reload`, ['etcd-a']);
  expect(said).toContain(`${dropIn} (etcd-a)`);
});

test('the cluster is adopted once all blockers are fixed', async () => done(await owner.moult(adopt)));

test('a later command uses the saved route, and reports when it reaches no instance', async () => {
  const { s3 } = owner.place.clients;
  const { Buckets = [] } = await s3.send(new ListBucketsCommand({}));
  const Bucket = Buckets.find(({ Name }) => Name?.startsWith('moult-state'))?.Name;
  const route = { Bucket, Key: 'moult/_adopted/kv/route.json' };
  // Configure an SSH jump host that is unreachable: a test node's address, with a port on which nothing listens.
  const { 'etcd-a': { address } = { address: '' } } = await owner.nodes();
  const via = `admin@${address}:2222`;
  await s3.send(new PutObjectCommand({ ...route, Body: JSON.stringify({ version: 1, via }) }));
  const ended = await owner.moult(plan(owner.images.v2));
  await s3.send(new DeleteObjectCommand(route));
  refused(ended, 'ssh-failed', via);
});

test('an identity that may not replace root volumes gets a plan, and stops no member', async () => {
  const operations = ['CreateReplaceRootVolumeTask'];
  owner.place.local?.faults.add({
    kind: 'error',
    name: 'read-only',
    operations,
    code: 'UnauthorizedOperation',
  });
  const planned = await owner.moult(plan(owner.images.v2));
  const upgraded = await owner.moult(
    plan(owner.images.v2).map((word) => (word === 'plan' ? 'upgrade' : word)),
  );
  owner.place.local?.faults.remove('read-only');
  expect(planned.code, planned.said).toBe(2);
  expect(planned.said).toContain('UnauthorizedOperation');
  expect(planned.said).not.toContain('ignore_changes');
  refused(upgraded, 'account-not-ready');
});

test('an image for another architecture, and one whose root volume is too small', async () => {
  refused(await owner.moult(plan(await likeV2('own-arm', { arch: 'arm64' }))), 'image-incompatible', 'arm64');
  const { ec2, ec2Reads } = owner.place.clients;
  const { 'etcd-a': { instance } = { instance: '' } } = await owner.nodes();
  const which = { Filters: [{ Name: 'attachment.instance-id', Values: [instance] }] };
  const { Volumes = [] } = await ec2Reads.send(new DescribeVolumesCommand(which));
  const root = Volumes.find(({ Attachments = [] }) =>
    Attachments.some(({ Device }) => Device !== '/dev/sdf'),
  );
  await ec2.send(new ModifyVolumeCommand({ VolumeId: root?.VolumeId, Size: 12 }));
  refused(await owner.moult(plan(owner.images.v2)), 'image-incompatible', '12 GiB');
});

const userData = (file: string) => readFile(join(import.meta.dirname, 'etcd', file), 'utf8');

// Safety rule: user data that formats the data disk blocks an upgrade, because it runs again on every new root volume. This holds even if
// it was changed after the adoption.
test('user data that was changed to format the data disk', async () => {
  const formats = (await userData('user-data.sh')).replace('blkid /dev/sdf || ', '');
  await owner.changeUserData(formats, healthy, ['etcd-b']);
  const image = await likeV2('own-large', { GiB: 12 });
  const upgrade = plan(image).map((word) => (word === 'plan' ? 'upgrade' : word));
  refused(await owner.moult(upgrade), 'user-data-destroys-data', 'mkfs');
});

/** Moves the data to the root volume, as in a cluster that never had data volumes. */
const ontoRoot = `set -e
systemctl stop etcd
mkdir -p /srv/etcd
cp -a /var/lib/etcd/member-data/. /srv/etcd/
chown --reference=/var/lib/etcd/member-data /srv/etcd
chmod 700 /srv/etcd
sed -i 's|^ETCD_DATA_DIR=.*|ETCD_DATA_DIR=/srv/etcd|' /etc/default/etcd-node
systemctl start etcd
${healthy}
`;

/** Follows the instructions of `adopt`: imports the new data volumes into Terraform. */
async function importVolumes({ said }: Ended): Promise<void> {
  const blocks = said.match(/^import \{\n.*\n.*\n\}$/gm) ?? [];
  expect(blocks).toHaveLength(6);
  await owner.keep('imports.tf', blocks.join('\n'));
  await owner.terraform('plan', '-input=false', '-generate-config-out=volumes.tf');
  await owner.terraform('apply', '-input=false', '-auto-approve');
}

// Safety rule: data on a root volume would be lost when that volume is replaced.
test('data on root volumes is moved to data volumes, and then the nodes are upgraded', async () => {
  done(await owner.moult(['cluster', 'release', 'kv', '--delete-snapshots']));
  await owner.changeUserData(await userData('user-data.sh'), healthy, ['etcd-b']);
  await owner.onNodes(ontoRoot);
  await expectUpgradeBlocker(owner, [...adopt, '--yes-missing-files'], 'data-on-root');
  // Without the Terraform state, Moult cannot tell whether Terraform tolerates another volume on its instances.
  expectReasons(await owner.moult([...adopt, '--yes-missing-files', '--move-data']), [
    'terraform-state-required',
  ]);
  const state = await owner.keep('state.json', await owner.terraform('state', 'pull'));
  const move = ['--yes-missing-files', '--move-data', '--terraform-state', state];
  const moved = await owner.moult([...adopt, ...move]);
  done(moved);
  expect(moved.said).not.toMatch(/before-move|data-volume\.conf/);
  await importVolumes(moved);
  // The data is now on separate volumes, so user data must mount them on each new root volume.
  const mounts = await userData('user-data-moved.sh');
  // Remove the mount from the user data. Moult must then mount the data volume itself, also on the temporary instance that tests the image.
  await owner.changeUserData(mounts.replace(/^grep -q .*\n/m, ''), healthy);
  const image = await likeV2('own-with-mount', { GiB: 12 });
  done(await owner.moult(['cluster', 'check-image', 'kv', '--image', image]));
  done(await owner.moult(plan(image).map((word) => (word === 'plan' ? 'upgrade' : word))));
  const { data } = await owner.moult(['cluster', 'status', 'kv', '--json']);
  const { members } = JSON.parse(data) as { members: { answer: { version?: string } }[] };
  expect(members.map(({ answer }) => answer.version)).toEqual(['3.5.30', '3.5.30', '3.5.30']);
  expect(await owner.drift()).toBe('nothing');
});

test('no acknowledged write of its applications was lost', async () => {
  expect(application.writes).toBeGreaterThan(100);
  expect(await application.lost()).toEqual([]);
});
