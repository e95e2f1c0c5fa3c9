import { join } from 'node:path';
import { DeleteTagsCommand, DescribeVolumesCommand, RebootInstancesCommand } from '@aws-sdk/client-ec2';
import { etcd } from '@moult/etcd-probe/service';
import { expectHalt, expectReason, imageStore, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { defineSmallCluster } from './small-cluster.js';
import { builtMoult, TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests in this file share a cluster, and run in order.
const stepMs = 900_000;
const values = new Map([['orders/1', 'paid']]);

let team: TeamFolder;
let lab: Laboratory;
let volumes: Readonly<Record<string, string>>;

beforeAll(async () => {
  team = await TeamFolder.withCheckout();
  lab = await Laboratory.open(etcd, 3, [], { imageStore, strict: true });
  await defineSmallCluster(team, lab, 'etcd');
}, stepMs);
afterAll(async () => {
  await lab[Symbol.asyncDispose]();
  await team[Symbol.asyncDispose]();
}, stepMs);

async function killApply(at: { when: 'before' | 'after'; change: string; blocked?: string }): Promise<void> {
  const killer = team.withProgram([]);
  killer.variables = { ...team.variables, MOULT_TEST_KILL_AT: JSON.stringify(at) };
  const preload = join(import.meta.dirname, 'kill-at-tag.mjs');
  const { code, said } = await killer.run(
    process.execPath,
    '--import',
    preload,
    builtMoult,
    'apply',
    'dev',
    '--yes',
  );
  expect(code, said).toBeUndefined();
}

async function reboot(node: string): Promise<void> {
  // `/run` is empty after a boot. The boot id would not do, because all machines share the host's kernel.
  await lab.root(node, 'touch /run/before-reboot');
  await lab.clients.ec2.send(new RebootInstancesCommand({ InstanceIds: [await lab.instanceOf(node)] }));
  await expect
    .poll(() => lab.root(node, '[ ! -e /run/before-reboot ]'), { timeout: 90_000, interval: 500 })
    .toBe('');
}

const deviceOf = (node: string) =>
  `/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${volumes[node]?.replace('-', '') ?? ''}`;
const startsWithZeros = async (node: string) =>
  (await lab.root(node, `head -c 16777216 ${deviceOf(node)} | tr -d '\\000' | wc -c`)) === '0';

async function describeVolume(node: string) {
  const { Volumes = [] } = await lab.clients.ec2.send(
    new DescribeVolumesCommand({ VolumeIds: [volumes[node] ?? ''] }),
  );
  return Volumes[0] ?? {};
}

async function tagsOf(node: string): Promise<Record<string, string | undefined>> {
  const { Tags = [] } = await describeVolume(node);
  return Object.fromEntries(Tags.map(({ Key = '', Value }) => [Key, Value]));
}

test(
  'apply resumes after a kill and a reboot before and after each step of formatting',
  async () => {
    await killApply({ when: 'before', change: '^DeleteTags.* moult:initialise=' });
    volumes = await lab.volumes();
    const [first, second, third] = [1, 2, 3].map((at) => volumes[`etcd-${String(at)}`] ?? '') as [
      string,
      string,
      string,
    ];
    for (const node of Object.keys(volumes)) await reboot(node);
    const othersWait = (volume: string) => `^CreateTags\\S* (?!${volume}).* moult:format=zeroed`;
    const points = [
      ['etcd-1', 'before', `${first} moult:format=zeroed`, first],
      ['etcd-1', 'after', `${first} moult:format=zeroed`, first],
      // After this reboot, the node formats its volume and starts etcd without the operator.
      ['etcd-1', 'after', `moult:initialise=${first}`, first],
      ['etcd-2', 'before', `${second} moult:initialised=`, second],
      ['etcd-3', 'after', `${third} moult:initialised=`, third],
    ] as const;
    for (const [at, [node, when, change, volume]] of points.entries()) {
      await killApply({ when, change, blocked: othersWait(volume) });
      await reboot(node);
      if (at < 2) expect(await startsWithZeros(node)).toBe(true);
    }
    const identities = () =>
      Promise.all(Object.keys(volumes).map((node) => lab.root(node, 'cat /var/lib/moult/data/identity')));
    await expect.poll(identities, { timeout: 60_000 }).toHaveLength(3);
    const before = await identities();

    await team.moult('apply dev --yes');
    // Each identity has a random UUID, so an unchanged one shows that no volume was formatted twice.
    expect(await identities()).toEqual(before);
    expect(await lab.volumes()).toEqual(volumes);
    for (const node of Object.keys(volumes))
      expect(await tagsOf(node)).toMatchObject({ 'moult:format': 'done', 'moult:initialised': 'yes' });
    await using opened = await lab.openForObservation();
    await clusterValues(etcd, opened.reach).write(values);
    await team.moult('plan dev');
  },
  stepMs,
);

async function readLeaders(): Promise<readonly (string | null | undefined)[]> {
  await using opened = await lab.openForObservation();
  const { members } = await opened.observationPorts.driver.look(opened.reach.nodes);
  return members.map(({ answer }) => (answer.kind === 'answered' ? answer.leader : null));
}

test(
  'switchover moves the leader to a member that it selects, and back to a named one',
  async () => {
    const before = await readLeaders();
    const first = before[0] ?? '';
    expectReason({ said: await team.moult('switchover dev', 1) }, 'confirmation-required');
    expectReason({ said: await team.moult('switchover dev etcd-9 --yes', 1) }, 'invalid-input');
    expect(await team.moult(`switchover dev ${first}`)).toContain('already leads');
    expect(await readLeaders()).toEqual([first, first, first]);

    const said = await team.moult('switchover dev --yes --json');
    const [leader] = await readLeaders();
    expect(leader).not.toBe(first);
    expect(JSON.parse(/^\{[^]*\}$/m.exec(said)?.[0] ?? '')).toMatchObject({
      exitCode: 0,
      data: { previousLeader: first, leader },
    });

    await team.moult(`switchover dev ${first} --yes`);
    expect(await readLeaders()).toEqual(before);
    await team.moult('plan dev');
  },
  stepMs,
);

const damaged = 'etcd-3';
let damagedChecksum: string;

async function checksum(): Promise<string> {
  const { Attachments: [attachment] = [] } = await describeVolume(damaged);
  return lab.rootOn(attachment?.InstanceId ?? '', `cksum <${deviceOf(damaged)}`);
}

test(
  'a kept volume with a destroyed superblock stays byte-identical, and the refusal quotes its reason',
  async () => {
    await team.moult('apply dev --yes');
    volumes = await lab.volumes();
    // Zeros are the worst damage, because they are what the image takes for a blank volume.
    await lab.root(
      damaged,
      `systemctl stop etcd moult-data && dd if=/dev/zero of=${deviceOf(damaged)} bs=1M count=16 conv=fsync`,
    );
    damagedChecksum = await checksum();
    await team.moult('destroy dev --yes');
    const said = await team.moult('apply dev --yes', 3);
    expectHalt({ said }, { subject: /etcd-3/, step: 'mount-volume' });
    expect(said).toContain('its data is missing, or it is the wrong volume');
    expectReason(
      { said: await team.moult(`resume dev --because test --format ${volumes[damaged] ?? ''}`, 4) },
      'volume-has-data',
    );
    expect(await checksum()).toBe(damagedChecksum);
  },
  stepMs,
);

test(
  'it stays byte-identical without its tags too, even if an operator confirms that it is empty',
  async () => {
    const volume = volumes[damaged] ?? '';
    await team.moult('abort dev --because test', 3);
    const Tags = Object.keys(await tagsOf(damaged)).map((Key) => ({ Key }));
    await lab.clients.ec2.send(new DeleteTagsCommand({ Resources: [volume], Tags }));
    await expect.poll(() => tagsOf(damaged)).toEqual({});
    // The operator's policy covers only volumes that have the cluster's tags, so the rest needs an administrator.
    team.variables = {
      ...team.variables,
      AWS_ACCESS_KEY_ID: lab.cloud.issueKey('administrator').accessKeyId,
    };
    // Terraform would restore the ownership tags, and must not restore the mark with them.
    const refused = await team.moult('apply dev --yes', 4);
    expectReason({ said: refused }, 'data-lost');
    expect(refused.match(/moult:[a-z]+(?=: none)/g)).toEqual(['moult:cluster', 'moult:environment']);
    const said = await team.moult(`replace dev ${damaged} --yes`, 3);
    expectHalt({ said }, { subject: /etcd-3/, step: 'mount-volume' });
    expect(await tagsOf(damaged)).not.toHaveProperty('moult:format');
    expect(await checksum()).toBe(damagedChecksum);
    expectHalt(
      { said: await team.moult(`resume dev --because test --format ${volume}`, 3) },
      { step: 'mount-volume' },
    );
    expect(await checksum()).toBe(damagedChecksum);
  },
  stepMs,
);
