import { expectReasons, killsAround, settingsWith } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { noteBoots, takeCounts } from './boots.js';
import { OwnersCluster } from './owners-cluster.js';
import { OwnersTraffic } from './owners-traffic.js';

const say = (line: string): void => void process.stdout.write(`${line}\n`);
const settings = { MOULT_SETTINGS: settingsWith({ bakeMs: 2_500 }) };

let owner: OwnersCluster;
let traffic: OwnersTraffic;

async function moult(line: string, expected = 0) {
  const ended = await owner.moult(line.split(' '), say, settings);
  expect(ended.code, ended.said).toBe(expected);
  return ended;
}

const takeStarts = () => takeCounts(owner, '/root/starts');

/** Kills the runner before and after the call of each step, and lets a last runner finish. */
async function runWithKills(line: string, steps: readonly string[]): Promise<void> {
  for (const moment of steps.flatMap((step) =>
    killsAround(step, step.endsWith('-restart') || step === 'prove' ? 'wait' : 'effect'),
  )) {
    const { said } = await owner.killMoult(line.split(' '), moment, settings);
    expect(said, JSON.stringify(moment)).toContain('SIGKILL to itself');
  }
  await moult(line);
}

beforeAll(async () => {
  owner = await OwnersCluster.make('etcd', say);
  const addresses = Object.values(await owner.nodes()).map(({ address }) => address);
  traffic = new OwnersTraffic('etcd', addresses);
  await traffic.served();
  await noteBoots(owner);
  await owner.onNodes(`mkdir -p /etc/systemd/system/etcd.service.d
printf '[Service]\\nExecStartPre=+/bin/sh -c "echo start >>/root/starts"\\n' >/etc/systemd/system/etcd.service.d/note.conf
systemctl daemon-reload`);
  await moult('adopt kv --tag Role=etcd --reached-at private --terraform ignores-ami --yes');
}, 900_000);

afterAll(async () => {
  await using _ = owner;
  expect(await traffic.lost()).toEqual([]);
  say(`${String(traffic.writes)} writes acknowledged`);
}, 300_000);

test('a restart changes nothing without a confirmation', async () => {
  expectReasons(await moult('cluster restart kv', 1), ['confirmation-required']);
  expect(await takeStarts()).toEqual([0, 0, 0]);
});

test('each member restarts once, wherever the runner is killed', async () => {
  await runWithKills('cluster restart kv --yes', [
    'save-snapshot',
    'take-down',
    'prove',
    'finish-restart',
    'hand-over',
  ]);
  expect(await takeStarts()).toEqual([1, 1, 1]);
  expect(await takeCounts(owner)).toEqual([0, 0, 0]);
}, 600_000);

test('each node runs its script and reboots once, wherever the runner is killed', async () => {
  const script = await owner.keep(
    'slow.sh',
    '#!/bin/sh\r\nsleep 4\r\necho "$MOULT_NODE" >>/root/scripts\r\n',
  );
  const line = `cluster restart kv --run ${script} --service-version 3.4.23 --reboot --yes`;
  await runWithKills(line, ['take-down', 'snapshot-volume', 'run-script', 'reboot']);
  expect(await takeCounts(owner, '/root/scripts')).toEqual([1, 1, 1]);
  expect(await takeCounts(owner)).toEqual([1, 1, 1]);
  expect(await takeStarts()).toEqual([1, 1, 1]);
}, 900_000);

test('a script that fails halts the run, and a restart of its node is the repair', async () => {
  const script = await owner.keep('failing.sh', 'echo "no space left, password=hunter2"\nexit 7\n');
  const halted = await moult(`cluster restart kv etcd-a --run ${script} --service-version 3.4.23 --yes`, 3);
  expect(halted.said).toContain('the script has exited with 7: no space left');
  expect(halted.said).not.toContain('hunter2');
  expectReasons(await moult('cluster restart kv --yes', 4), ['under-way']);
  expect((await moult('cluster abort kv --because wrong', 3)).said).toContain('cluster restart kv etcd-a');

  expect((await moult('cluster restart kv ETCD-A --yes')).said).toContain('as a repair');
  expect(await takeStarts()).toEqual([1, 0, 0]);
}, 600_000);

test('a script that restarts a peer halts the run', async () => {
  // The script asks a listener on another node to restart its member, as a play without a host limit would.
  const { 'etcd-b': peer } = await owner.nodes();
  await owner.onNodes(
    `systemd-run -q sh -c 'until etcdctl --endpoints ${peer?.address ?? ''}:2379 get restart | grep -q .; do sleep 0.3; done; systemctl restart etcd'`,
    ['etcd-b'],
  );
  const script = await owner.keep(
    'peer.sh',
    `etcdctl --endpoints ${peer?.address ?? ''}:2379 put restart now\nsleep 3\n`,
  );
  const halted = await moult(
    `cluster restart kv etcd-a etcd-c --run ${script} --service-version 3.4.23 --yes`,
    3,
  );
  expect(halted.said).toMatch(/etcd-b restarted while the script ran on etcd-[ac]/);
  expect((await takeStarts()).toSorted()).toEqual([0, 1, 1]);
  await moult('cluster abort kv --because wrong', 3);
}, 600_000);

test.each([
  ['data-not-mounted-at-boot', 'mv /etc/fstab /root; : >/etc/fstab', 'mv /root/fstab /etc'],
  [
    'data-not-mounted-at-boot',
    "sed -i.kept 's|^[^ #]* */var/lib/etcd |/dev/xvdz /var/lib/etcd |' /etc/fstab",
    'mv /etc/fstab.kept /etc/fstab',
  ],
  [
    'boot-script-destroys-data',
    "mkdir -p /var/lib/cloud/scripts/per-boot; printf '#!/bin/sh\\nmkfs.ext4 /dev/sdf\\n' >/var/lib/cloud/scripts/per-boot/disk",
    'rm /var/lib/cloud/scripts/per-boot/disk',
  ],
])(
  'a reboot is refused with %s: %#',
  async (reason, plant, remove) => {
    await owner.onNodes(plant, ['etcd-c']);
    const refused = await moult('cluster restart kv --reboot --yes', 4);
    await owner.onNodes(remove, ['etcd-c']);
    expect(refused.said).toContain(`reason: ${reason}`);
    expect(await takeCounts(owner)).toEqual([0, 0, 0]);
  },
  120_000,
);

test('a stopped member is not started on an empty directory', async () => {
  await owner.onNodes('systemctl stop etcd; cd /var/lib/etcd; mv member-data kept; mkdir member-data', [
    'etcd-c',
  ]);
  const halted = await moult('cluster restart kv etcd-c --yes', 3);
  expect(halted.said).toContain('is empty, so etcd would start without its data');
  await owner.onNodes('cd /var/lib/etcd; rmdir member-data; mv kept member-data', ['etcd-c']);
  await moult('cluster resume kv --because restored');
  expect(await takeStarts()).toEqual([0, 0, 1]);
}, 300_000);
