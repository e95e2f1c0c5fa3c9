import { RebootInstancesCommand } from '@aws-sdk/client-ec2';
import { expectReason } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';

let owner: OwnersCluster;
let application: OwnersTraffic;

beforeAll(async () => {
  owner = await OwnersCluster.make('etcd', (line) => process.stdout.write(`${line}\n`));
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  application = new OwnersTraffic('etcd', addresses);
  await application.served();
  const flags = '--names etcd-a,etcd-b,etcd-c --reached-at private --terraform ignores-ami --yes';
  const adopted = await owner.moult(['adopt', 'kv', ...flags.split(' ')]);
  expect(adopted.code, adopted.said).toBe(0);
});

afterAll(async () => {
  await application[Symbol.asyncDispose]();
  await owner[Symbol.asyncDispose]();
});

const withoutFstab = "sed -i '/etcd-data/d' /etc/fstab";
const dropIn = '/etc/systemd/system/etcd.service.d/data.conf';
const upgradeTo = (image: string) => [
  'cluster',
  'upgrade',
  'kv',
  '--image',
  image,
  '--service-version',
  '3.5.30',
];
const callsOf = (action: string) => owner.place.local?.calls({ action, outcome: 'ok' }).length;

// Safety rule: a member never starts without its data.
test('an image with the service enabled and no fstab line is refused before any member stops', async () => {
  const image = await owner.derive(
    owner.images.v2,
    'etcd-unguarded',
    `${withoutFstab}\nsed -i '/^Condition/d' ${dropIn}`,
  );
  const refused = await owner.moult(upgradeTo(image));
  expect(refused.code, refused.said).toBe(4);
  expectReason(refused, 'image-starts-without-data');
  expect(refused.said).not.toContain('take-down');
  expect(callsOf('CreateReplaceRootVolumeTask')).toBe(0);

  const launches = callsOf('RunInstances');
  expectReason(await owner.moult(upgradeTo(image)), 'image-starts-without-data');
  expect(callsOf('RunInstances')).toBe(launches);
});

test('check-image accepts a unit that holds up the boot because it has no quorum', async () => {
  const notify = `sed -i 's/^Type=exec/Type=notify\\nTimeoutStartSec=0/' ${dropIn}
echo ETCD_DATA_DIR=/var/lib/etcd/member-data >/etc/default/etcd-node`;
  const image = await owner.derive(owner.images.v2, 'etcd-notify', notify);
  const checked = await owner.moult(['cluster', 'check-image', 'kv', '--image', image]);
  expect(checked.code, checked.said).toBe(0);
});

test('check-image refuses a unit in a restart loop, and quotes its log', async () => {
  const looping = `printf 'EnvironmentFile=/etc/missing.env\\nRestart=always\\nRestartSec=3\\n' >>${dropIn}`;
  const image = await owner.derive(owner.images.v2, 'etcd-looping', looping);
  const checked = await owner.moult(['cluster', 'check-image', 'kv', '--image', image]);
  expectReason(checked, 'image-check-failed');
  expect(checked.said).toContain('Failed to load environment files');
});

/** A script that fails if etcd's log shows that it ever started as a new, empty member instead of from its existing data. */
const neverEmpty = `
timeout 120 sh -c 'until etcdctl endpoint health; do sleep 1; done'
journalctl -u etcd -o cat >/tmp/log
grep -q '"restarting local member"' /tmp/log && ! grep -q '"starting local member"' /tmp/log`;

test('with the printed lines added, no member starts empty, although the runner is killed and a node reboots', async () => {
  const guard = `sed -i '/^RequiresMountsFor/a ConditionPathIsMountPoint=/var/lib/etcd' ${dropIn}`;
  const image = await owner.derive(owner.images.v2, 'etcd-condition', `${withoutFstab}\n${guard}`);
  const killed = await owner.moult(upgradeTo(image), (line, stop) => {
    if (/replace-root +waits/.test(line)) stop('SIGKILL');
  });
  expect(killed.code, killed.said).toBeUndefined();
  const resumed = await owner.moult(upgradeTo(image));
  expect(resumed.code, resumed.said).toBe(0);
  await owner.onNodes(neverEmpty);

  const [name = '', { instance = '' } = {}] = Object.entries(await owner.nodes())[0] ?? [];
  await owner.onNodes(': >/run/before-reboot', [name]);
  await owner.place.clients.ec2.send(new RebootInstancesCommand({ InstanceIds: [instance] }));
  const hasRebooted = () =>
    owner.onNodes('[ ! -e /run/before-reboot ]', [name]).then(
      () => true,
      () => false,
    );
  await expect.poll(hasRebooted, { timeout: 120_000, interval: 1_000 }).toBe(true);
  await owner.onNodes(neverEmpty, [name]);
});
