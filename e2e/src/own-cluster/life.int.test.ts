import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import {
  DescribeImagesCommand,
  DescribeSecurityGroupRulesCommand,
  DescribeTagsCommand,
  TerminateInstancesCommand,
  waitUntilInstanceTerminated,
} from '@aws-sdk/client-ec2';
import { listClusterInstances, listResources } from '@moult/aws/internal';
import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, Laboratory } from '@moult/laboratory';
import { clusterValues } from '@moult/operator/internal';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { firstSteps, TeamFolder } from './team-folder.js';

// The timeout of each test (ms). The tests in this file depend on each other, and run in order.
const stepMs = 900_000;
const values = new Map([['orders/1', 'paid']]);

let team: TeamFolder;
let lab: Laboratory;
let build: string;
const cleanUp: (() => PromiseLike<void>)[] = [];

beforeAll(async () => {
  team = await TeamFolder.installPacked();
  cleanUp.push(() => team[Symbol.asyncDispose]());
}, stepMs);
afterAll(async () => {
  for (const step of cleanUp.toReversed()) await step();
}, stepMs);

const instances = (environment: string, cluster = 'orders') =>
  listClusterInstances(lab.clients.ec2Reads, { environment, cluster });
const ids = async (environment: string, cluster?: string) =>
  (await instances(environment, cluster)).map(({ id }) => id).sort();
const images = async (environment: string) => [
  ...new Set((await instances(environment)).map(({ image }) => image)),
];

async function onNode(environment: string, command: string): Promise<string> {
  const [instance = ''] = await ids(environment);
  return lab.rootOn(instance, command);
}

async function missingValues(): Promise<readonly string[]> {
  await using opened = await lab.openForObservation('live', 'orders');
  return await clusterValues(etcd, opened.reach).missing(values);
}

test(
  'from the packed package, a team defines and rehearses its own cluster',
  async () => {
    await firstSteps(team);
    expect(
      (await readFile(join(team.path, 'moult.config.ts'), 'utf8')).split('\n').length,
    ).toBeLessThanOrEqual(30);
  },
  stepMs,
);

test(
  'apply creates staging and live from one pinned image, with the file and the setting',
  async () => {
    lab = await Laboratory.open(etcd, 3, [], { imageStore: join(team.path, '.moult/images') });
    cleanUp.push(() => lab[Symbol.asyncDispose]());
    // Set MOULT_NODES, which a cluster from `moult.config.ts` must ignore, like the ENV and MOULT_DATA_VOLUME_GIB that `lab.env` sets.
    team.variables = { ...lab.env('dev'), MOULT_HOME: '', MOULT_NODES: '5' };
    build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
    await team.moult('infra-setup create');
    expect(await team.moult('plan staging', 4)).toContain('next: npx moult build staging --cluster orders');
    await team.moult(build);
    expect(await team.moult('apply staging', 1)).toContain('reason: confirmation-required');
    expect(await ids('staging')).toEqual([]);
    await team.moult('apply staging --yes');
    expect(await team.moult('apply prod --yes', 4)).toContain('reason: unsafe-version');
    // Production is not created on this version, so the environment becomes production once its cluster exists.
    await team.edit('prod: { requireRehearsal: true }', 'live: {}');
    await team.moult('apply live --yes');
    await team.edit('live: {}', 'live: { requireRehearsal: true }');
    expect(await ids('live')).toHaveLength(3);
    expect(await images('live')).toEqual(await images('staging'));
    expect(await readFile(join(team.path, 'moult.lock.json'), 'utf8')).toContain((await images('live'))[0]);
    expect(await onNode('live', 'cat /etc/motd')).toContain('payments team');
    expect(await onNode('live', 'curl -s 127.0.0.1:2381/metrics | grep ^etcd_server_quota')).toContain(
      '5.36870912e+08',
    );
    await using opened = await lab.openForObservation('live', 'orders');
    await clusterValues(etcd, opened.reach).write(values);
    await team.moult('plan live');
  },
  stepMs,
);

test(
  'live refuses the next version until it is rehearsed, and a stale plan too',
  async () => {
    await team.edit('3.5.16', '3.5.30');
    await team.moult(build);
    const before = await ids('live');
    expect(await team.moult('plan live --out plan.json', 2)).toContain(
      'service.version: "3.5.16" → "3.5.30"',
    );
    expect(await team.moult('apply live plan.json', 4)).toContain('reason: not-rehearsed');
    expect(await team.moult('rehearse live')).toMatch(/3\.5\.16 → 3\.5\.30[^]*PASSED/);
    await team.edit("'t3.small'", "'t3.medium'");
    expect(await team.moult('apply live plan.json', 4)).toContain('reason: stale-plan');
    await team.edit("'t3.medium'", "'t3.small'");
    expect(await ids('live')).toEqual(before);
    await team.moult('apply live plan.json');
    expect(await team.moult('status live')).toContain('3.5.30');
    expect(await missingValues()).toEqual([]);
    expect(await team.moult('apply live plan.json', 4)).toContain('reason: stale-plan');
  },
  stepMs,
);

test('every resource has the tags, including those that the upgrade made', async () => {
  const { ec2Reads } = lab.clients;
  const resources = await listResources(ec2Reads, 'live');
  const own = {
    Owners: ['self'],
    Filters: [{ Name: 'tag:moult:image', Values: ['etcd'] }],
    ImageIds: await images('live'),
  };
  const { Images = [] } = await ec2Reads.send(new DescribeImagesCommand(own));
  const snapshots = Images.flatMap(({ BlockDeviceMappings = [] }) =>
    BlockDeviceMappings.flatMap(({ Ebs }) => Ebs?.SnapshotId ?? []),
  );
  const { Tags = [] } = await ec2Reads.send(
    new DescribeTagsCommand({ Filters: [{ Name: 'key', Values: ['team'] }] }),
  );
  const tagged = new Set(Tags.map(({ ResourceId }) => ResourceId));
  expect(resources.map(({ kind }) => kind)).toEqual(
    expect.arrayContaining(['instance', 'volume', 'snapshot', 'vpc']),
  );
  expect(
    [...resources.map(({ id }) => id), ...own.ImageIds, ...snapshots].filter((id) => !tagged.has(id)),
  ).toEqual([]);
});

test(
  'tags and a port change in place, and removing them restores the default',
  async () => {
    const { ec2Reads } = lab.clients;
    const Filters = [{ Name: 'key', Values: ['tier'] }];
    const tiers = async () =>
      ((await ec2Reads.send(new DescribeTagsCommand({ Filters }))).Tags ?? []).map(
        ({ ResourceId }) => ResourceId,
      );
    const monitors = async () => {
      const { SecurityGroupRules = [] } = await ec2Reads.send(new DescribeSecurityGroupRulesCommand({}));
      return SecurityGroupRules.filter(({ ToPort }) => ToPort === 9100).map(({ CidrIpv4 }) => CidrIpv4);
    };
    const before = await ids('staging');
    const kept = "service: { version: '3.5.16' }";
    const more = `${kept}, tags: { tier: 'two' }, monitoring: { ports: [{ port: 9100, from: ['10.9.0.0/16'] }] }`;
    await team.edit('staging: {}', `staging: { ${more} }`);
    await team.moult(build);
    await team.moult('apply staging --yes');
    expect(await tiers()).toEqual(
      expect.arrayContaining((await listResources(ec2Reads, 'staging')).map(({ id }) => id)),
    );
    expect(await monitors()).toEqual(['10.9.0.0/16']);
    await team.edit(more, kept);
    await team.moult('apply staging --yes');
    expect((await tiers()).filter((id) => !/^(ami|snap)-/.test(id ?? ''))).toEqual([]);
    expect(await monitors()).toEqual([]);
    expect(await ids('staging')).toEqual(before);
  },
  stepMs,
);

test(
  'rollback returns live to the recorded definition, whatever the file says',
  async () => {
    await team.moult('rollback live');
    await team.moult('sweep live --dry-run');
    expect(await images('live')).toEqual(await images('staging'));
    await team.moult('plan live', 2);
    expect(await team.moult('status live')).not.toMatch(/ 3\.5\.30 /);
    expect(await missingValues()).toEqual([]);
  },
  stepMs,
);

test(
  'repair replaces a lost node without the pending upgrade',
  async () => {
    const [lost = ''] = await ids('live');
    await lab.clients.ec2.send(new TerminateInstancesCommand({ InstanceIds: [lost] }));
    await waitUntilInstanceTerminated(
      { client: lab.clients.ec2Reads, maxWaitTime: 120, minDelay: 1, maxDelay: 2 },
      { InstanceIds: [lost] },
    );
    await team.moult('repair live');
    expect(await ids('live')).toHaveLength(3);
    expect(await images('live')).toEqual(await images('staging'));
    const resources = () => listResources(lab.clients.ec2Reads, 'live');
    const snapshots = (await resources()).filter(({ kind }) => kind === 'snapshot');
    const said = await team.moult('destroy live --yes --delete-data');
    expect(snapshots).not.toEqual([]);
    expect(snapshots.filter(({ id }) => !said.includes(`removing snapshot ${id}`))).toEqual([]);
    // Poll, because `destroy` deletes the snapshots last, and EC2's Describe calls are eventually consistent.
    await expect.poll(resources, { timeout: 3_000 }).toEqual([]);
    expect((await lab.objectNames()).filter((name) => /live\/orders\/(definition|files)/.test(name))).toEqual(
      [],
    );
  },
  stepMs,
);

test(
  'destroying one of two clusters in an environment leaves the other whole',
  async () => {
    await team.edit('3.5.30', '3.5.16');
    await team.edit('\n});', "\n});\nexport const billing = defineCluster({ ...cluster, name: 'billing' });");
    await team.moult(build);
    expect(await team.moult('apply staging --yes', 1)).toContain('add --cluster');
    await team.moult('apply staging --cluster billing --yes');
    const billing = await ids('staging', 'billing');
    await team.moult('destroy staging --cluster orders --yes --delete-data');
    expect(await ids('staging')).toEqual([]);
    expect(await ids('staging', 'billing')).toEqual(billing);
    await team.moult('plan staging --cluster billing');
  },
  stepMs,
);
