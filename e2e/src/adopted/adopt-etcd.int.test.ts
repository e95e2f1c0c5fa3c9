import { readFile } from 'node:fs/promises';
import {
  AttachVolumeCommand,
  DescribeTagsCommand,
  StartInstancesCommand,
  StopInstancesCommand,
  waitUntilInstanceStopped,
} from '@aws-sdk/client-ec2';
import { listResources, trialEnvironment } from '@moult/aws/internal';
import { type ExpectedHalt, expectHalt, expectReasons, phrases } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { OwnersTraffic, writesWhileOut } from './owners-traffic.js';
import { type Ended, OwnersCluster } from './owners-cluster.js';

let owner: OwnersCluster;
let application: OwnersTraffic;

beforeAll(async () => {
  owner = await OwnersCluster.make('etcd', (line) => process.stdout.write(`${line}\n`));
  application = new OwnersTraffic(
    'etcd',
    Object.values(await owner.nodes()).map(({ address }) => address),
  );
  await application.served();
});

afterAll(async () => {
  await application[Symbol.asyncDispose]();
  await owner[Symbol.asyncDispose]();
});

/** Returns each member's version, retrying until all members respond, because one may be slow on a busy host. */
async function versions(): Promise<readonly string[]> {
  for (;;) {
    const found = await readVersions();
    if (!found.includes('silent')) return found;
  }
}

async function readVersions(): Promise<readonly string[]> {
  const { data, said } = await owner.moult(['cluster', 'status', 'kv', '--json']);
  expect(data, said).not.toBe('');
  const { members } = JSON.parse(data) as { members: { answer: { version?: string } }[] };
  return members.map(({ answer }) => answer.version ?? 'silent');
}

const code = ({ code: exit, said }: Ended): string => (exit === 0 ? 'done' : `${String(exit)}: ${said}`);

const upgrade = (): readonly string[] =>
  ['cluster', 'upgrade', 'kv', '--image', owner.images.v2].concat('--service-version', '3.5.30');

test('a Terraform-managed cluster with the team’s own images is adopted by tag', async () => {
  const adopted = await owner.moult([
    ...['adopt', 'kv', '--tag', 'Role=etcd', '--reached-at', 'private'],
    ...['--terraform', 'ignores-ami', '--yes'],
  ]);
  expect(code(adopted)).toBe('done');
  expect(await versions()).toEqual(['3.4.23', '3.4.23', '3.4.23']);
});

test('a program that reads etcdctl’s variables reaches every member through a tunnel', async () => {
  const observation = `for (const url of process.env.ETCDCTL_ENDPOINTS.split(','))
    fetch(url + '/version').then(async (answer) => console.log((await answer.json()).etcdserver))`;
  const end = await owner.moult(['cluster', 'connect', 'kv', '--', process.execPath, '-e', observation]);
  expect(code(end)).toBe('done');
  expect(end.data.split('\n')).toEqual(['3.4.23', '3.4.23', '3.4.23']);
});

test('logs and ssh reach the adopted machines', async () => {
  const logs = await owner.moult(['cluster', 'logs', 'kv', '--since', '1h']);
  expect(code(logs)).toBe('done');
  const nodes = [...new Set(logs.data.match(/^\S+(?= .* etcd\[)/gm))];
  expect(nodes).toHaveLength(3);
  const ended = await owner.moult([
    'cluster',
    'ssh',
    'kv',
    nodes[0] ?? '',
    'systemctl is-active etcd; exit 7',
  ]);
  expect(ended).toMatchObject({ code: 7, data: 'active' });
});

test('it is upgraded under traffic, stopped after the first node, and rolled back', async () => {
  const stopped = await owner.moult(upgrade(), (line, stop) => {
    if (/retire-old +✓/.test(line)) stop();
  });
  expect(stopped.code, stopped.said).toBe(130);
  expect((await versions()).toSorted()).toEqual(['3.4.23', '3.4.23', '3.5.30']);
  // The stopped upgrade has released its lease, so `rollback` works without running `pause` first.
  expect(code(await owner.moult(['cluster', 'rollback', 'kv']))).toBe('done');
  expect(await versions()).toEqual(['3.4.23', '3.4.23', '3.4.23']);
});

/** The expected halt when a node is healthy again, but on its old root volume instead of the new one. */
const wentBack: ExpectedHalt = { step: 'retire-old', gate: 'new-root-kept', cause: 'check-failed' };

/** Makes the next root volume replacement fail in the given way. */
const nextRoot = (outcome: 'failed-detached' | 'not-booting') =>
  owner.place.local?.faults.add({ kind: 'root-replacement', outcome, count: 1 });

// Safety rule: a node whose new root volume does not boot returns to its old one, and no other node is touched.
test('a root volume that does not boot is rolled back', async () => {
  nextRoot('not-booting');
  const soon = ['--settings', '{"deadlinesMs":{"test-replacement":60000}}'];
  const halted = await owner.moult([...upgrade(), ...soon]);
  expect(halted.code, halted.said).toBe(3);
  expectHalt(halted, wentBack);
  expect(await versions()).toEqual(['3.4.23', '3.4.23', '3.4.23']);
});

/** Runs the recovery command that the halted upgrade printed: attaches the old root volume to the instance that was left without one. */
async function attachOldRoot({ said }: Ended): Promise<void> {
  const { ec2, ec2Reads } = owner.place.clients;
  const [, InstanceId = '', Device = ''] =
    /attach-volume --instance-id (\S+) --device (\S+)/.exec(said) ?? [];
  const [, VolumeId = ''] = new RegExp(`${phrases.oldRootVolume} (vol-\\w+)`).exec(said) ?? [];
  await ec2.send(new StopInstancesCommand({ InstanceIds: [InstanceId] }));
  await waitUntilInstanceStopped({ client: ec2Reads, maxWaitTime: 300 }, { InstanceIds: [InstanceId] });
  await ec2.send(new AttachVolumeCommand({ InstanceId, VolumeId, Device }));
  await ec2.send(new StartInstancesCommand({ InstanceIds: [InstanceId] }));
}

test('a replacement that leaves a node without a root volume halts with the commands that repair it', async () => {
  nextRoot('failed-detached');
  const resume = ['cluster', 'resume', 'kv', '--because', 'it is mended'];
  const halted = await owner.moult(resume);
  expect(halted.code, halted.said).toBe(3);
  await attachOldRoot(halted);
  const back = await owner.moult(resume);
  expectHalt(back, wentBack);
  expect(await versions()).toEqual(['3.4.23', '3.4.23', '3.4.23']);
  expectReasons(await owner.moult(['cluster', 'abort', 'kv', '--because', 'another day']), ['aborted']);
});

test('a second upgrade completes, and the owner’s Terraform plans no change', async () => {
  const out = writesWhileOut({ writes: () => application.writes });
  const upgraded = await owner.moult(upgrade(), out.onLine);
  expect(code(upgraded)).toBe('done');
  const [file = ''] = /\S+\/report\.json/.exec(upgraded.said) ?? [];
  expect(JSON.parse(await readFile(file, 'utf8'))).toMatchObject({ verdict: { kind: 'passed' } });
  expect(out.counts).toHaveLength(3);
  expect(Math.min(...out.counts)).toBeGreaterThan(0);
  expect(await versions()).toEqual(['3.5.30', '3.5.30', '3.5.30']);
  expect(await owner.drift()).toBe('nothing');
});

test('no acknowledged write of its applications was lost', async () => {
  expect(application.writes).toBeGreaterThan(100);
  expect(await application.lost()).toEqual([]);
});

test('after Moult forgets the cluster, none of its tags remain', async () => {
  expect(code(await owner.moult(['cluster', 'release', 'kv', '--delete-snapshots']))).toBe('done');
  await owner.onNodes('[ -z "$(etcdctl get --prefix moult/ --keys-only)" ]');
  const { Tags = [] } = await owner.place.clients.ec2Reads.send(
    new DescribeTagsCommand({ Filters: [{ Name: 'key', Values: ['moult:*'] }] }),
  );
  // Check that the temporary instance that tested the image left no resources. Its tags cannot show that, because EC2 keeps listing the
  // tags of deleted resources for a while.
  expect(await listResources(owner.place.clients.ec2Reads, trialEnvironment('kv'))).toEqual([]);
  const ofTrials = Tags.filter(({ Value }) => Value === trialEnvironment('kv')).map(
    ({ ResourceId }) => ResourceId,
  );
  // Ignore tags from the image builds: Moult's builder created the test images, and its instances stay listed for a while after
  // termination.
  const others = Tags.filter(
    ({ Key = '', ResourceType = '', ResourceId }) =>
      !ofTrials.includes(ResourceId) &&
      !['image', 'snapshot'].includes(ResourceType) &&
      !Key.startsWith('moult:build'),
  );
  expect(others).toEqual([]);
});
