import { once } from 'node:events';
import { readdir, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  AuthorizeSecurityGroupEgressCommand,
  DescribeImagesCommand,
  DescribeVolumesCommand,
  DescribeVpcEndpointsCommand,
  RevokeSecurityGroupEgressCommand,
} from '@aws-sdk/client-ec2';
import { ListObjectsV2Command } from '@aws-sdk/client-s3';
import { listClusterInstances, ClusterSecrets, listResources, tagKeys, tagOf } from '@moult/aws/internal';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import { etcd } from '@moult/etcd-probe/service';
import { createBuildSubnet, imageStore, Laboratory, takeBlock } from '@moult/laboratory';
import { clusterValues, listClusterResources, resourceLines } from '@moult/operator/internal';
import { requireCapability } from '@moult/service';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { TeamFolder } from './team-folder.js';

const root = resolve(import.meta.dirname, '../../..');
const reports = join(root, '.moult/reports');
const cluster = 'orders';
const secret = 'card-4242-of-a-customer';

/**
 * The production data in the backup. Two of its keys have names that an ordinary rehearsal writes, to show that `--data-from` does not
 * overwrite them.
 */
const backedUp = new Map(
  ['orders/customer-17', 'rehearsal/traffic/000', 'rehearsal/loaded/0000'].map((key) => [key, secret]),
);

/** A running `moult rehearse --data-from live`. */
class Rehearsal implements AsyncDisposable {
  said = '';
  readonly child;

  constructor(team: TeamFolder, ...flags: string[]) {
    const tsx = createRequire(import.meta.url).resolve('tsx');
    const main = [
      '--conditions=@moult/source',
      '--import',
      tsx,
      join(root, 'packages/rehearsal/src/rehearse/main.ts'),
    ];
    const env = { PATH: process.env['PATH'], HOME: process.env['HOME'], ...team.variables };
    const options = { cwd: team.path, env, extendEnv: false, reject: false, stdin: 'ignore' } as const;
    this.child = execa(process.execPath, [...main, '--data-from', 'live', ...flags], options);
    this.child.stderr.on('data', (chunk: Buffer) => {
      this.said += chunk.toString();
      process.stdout.write(chunk);
    });
  }

  get environment(): string {
    return /temporary environment (test-\w+)/.exec(this.said)?.[1] ?? '';
  }

  /** Waits until the upgrade has saved a snapshot of the data on this machine, and returns the rehearsal's folder. */
  async snapshotSaved(): Promise<string> {
    for (;;) {
      expect(this.child.nodeChildProcess.exitCode, this.said).toBeNull();
      const folder = `/work/${this.environment}/${cluster}/snapshots/`;
      const file = (await filesBelow(reports).catch(() => [])).find((one) => one.includes(folder));
      if (file !== undefined) return file.slice(0, file.indexOf(folder));
      await sleep(500);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.child.kill('SIGKILL');
    await this.child;
  }
}

async function filesBelow(folder: string): Promise<readonly string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries.filter((one) => one.isFile()).map((one) => join(one.parentPath, one.name));
}

/** Runs a script on a local cloud instance through `docker exec`, because only the rehearsal has the SSH key of the copied cluster. */
async function onMachine(instance: string, script: string): Promise<string> {
  const { stdout: container } = await execa('docker', ['ps', '--quiet', '--filter', `name=${instance}`]);
  return (await execa('docker', ['exec', '-i', container, 'sh', '-s'], { input: script, reject: false }))
    .stdout;
}

/** Starts an HTTP server on this host's address in a VPC. The returned `answers` tests whether an instance can reach it. */
async function listenAt(cidr: string) {
  const server = createServer((_, response) => response.end('outside'));
  await once(server.listen(0, cidr.replace(/0\/\d+$/, '1')), 'listening');
  const { address, port } = server.address() as AddressInfo;
  return {
    answers: async (instance: string) =>
      await onMachine(instance, `curl -s -m 3 http://${address}:${String(port)}/ || echo $?`),
    [Symbol.dispose]: () => void server.close(),
  };
}

/** Lists the account's resources, images with their tags, S3 objects with their times, and SSM parameter folders, to detect any change. */
async function inventory({ clients: { ec2Reads, s3, ssm }, bucket }: Laboratory): Promise<unknown> {
  const { VpcEndpoints = [] } = await ec2Reads.send(new DescribeVpcEndpointsCommand({}));
  return {
    resources: await listResources(ec2Reads, null),
    endpoints: VpcEndpoints.filter(({ State }) => State?.toLowerCase() !== 'deleted'),
    images: (await ec2Reads.send(new DescribeImagesCommand({ Owners: ['self'] }))).Images,
    objects: (await s3.send(new ListObjectsV2Command({ Bucket: bucket }))).Contents,
    secrets: await ClusterSecrets.clustersOf(ssm, 'live'),
  };
}

async function expectNothingLeft(
  lab: Laboratory,
  { environment }: Rehearsal,
  folders: string[],
): Promise<void> {
  const account = { clients: lab.clients, stateBucket: lab.bucket };
  expect(resourceLines(await listClusterResources(account, { environment, cluster: null }))).toEqual([]);
  for (const file of (await Promise.all(folders.map(filesBelow))).flat()) {
    const content = await readFile(file);
    expect(content.includes(secret) || content.includes('customer-17'), file).toBe(false);
  }
}

/**
 * Inspects the first upgraded node of the cluster that was restored from production's backup. That cluster exists only until the rehearsal
 * ends.
 */
async function inspectCopy(lab: Laboratory, environment: string): Promise<void> {
  const { ec2, ec2Reads, ssm } = lab.clients;
  const operators = new ClusterSecrets(ssm, { environment, cluster: `${cluster}-access` });
  const password = (await operators.read(['root-password'])).get('root-password') ?? '';
  const read = (
    name: string,
  ): string => `cd /run/etcd/secrets && etcdctl --endpoints https://127.0.0.1:2379 --user 'root:${password}' \
    --cacert client-ca --cert server-${name} --key server-${name} get --prefix orders/`;
  let node = '';
  const upgradedData = async (): Promise<string> => {
    for (const { id, tags, node: name = '' } of await listClusterInstances(ec2Reads, {
      environment,
      cluster,
    })) {
      const data =
        tagOf(tags, tagKeys.release)?.includes('-3.5.30-') === true ? await onMachine(id, read(name)) : '';
      node = id;
      if (data !== '') return data;
    }
    return '';
  };
  await expect
    .poll(upgradedData, { timeout: 180_000, interval: 1_000 })
    .toBe(`orders/customer-17\n${secret}`);

  const [copy, prod] = [await lab.describe(environment, cluster), await lab.describe('live', cluster)];
  const VolumeIds = copy.nodes.map(({ volumeId }) => volumeId);
  const { Volumes } = await ec2Reads.send(new DescribeVolumesCommand({ VolumeIds }));
  expect(Volumes).toMatchObject(VolumeIds.map(() => ({ Size: 2, VolumeType: 'gp2' })));

  using inProd = await listenAt(prod.cidr);
  using inCopy = await listenAt(copy.cidr);
  const [original] = await listClusterInstances(ec2Reads, { environment: 'live', cluster });
  expect(await inProd.answers(original?.id ?? '')).toBe('outside');
  // The isolated node must reach neither test server. 28 is curl's exit code for a timeout.
  expect(await Promise.all([inProd.answers(node), inCopy.answers(node)])).toEqual(['28', '28']);
  // Positive control: with the egress rule of an ordinary cluster, the isolated node does reach the test's HTTP server.
  const rule = {
    GroupId: copy.securityGroupId,
    IpPermissions: [{ IpProtocol: '-1', IpRanges: [{ CidrIp: '0.0.0.0/0' }] }],
  };
  await ec2.send(new AuthorizeSecurityGroupEgressCommand(rule));
  expect(await inCopy.answers(node)).toBe('outside');
  await ec2.send(new RevokeSecurityGroupEgressCommand(rule));
}

async function createProduction(team: TeamFolder, lab: Laboratory): Promise<string> {
  const { MOULT_TERRAFORM = '', MOULT_TF_CLI_CONFIG_FILE = '' } = process.env;
  team.variables = { ...lab.env('live'), MOULT_TERRAFORM, MOULT_TF_CLI_CONFIG_FILE, MOULT_HOME: '' };
  await team.moult(`init etcd --name ${cluster} --service-version 3.5.16`);
  await team.removeProductionSize();
  const network = `network: { cidr: '10.${String(await takeBlock(64, 26))}.0.0/16' }`;
  await team.edit('nodes: 3', `volume: { sizeGiB: 2, type: 'gp2' }, ${network}`);
  const build = `build --subnet ${await createBuildSubnet(lab.clients.ec2)}`;
  await team.moult(build);
  // Production is not created on this version, so the environment becomes production once its cluster exists.
  await team.edit('prod: { requireRehearsal: true }', 'live: {}');
  await team.moult('apply live --yes');
  await team.edit('live: {}', 'live: { requireRehearsal: true }');
  return build;
}

async function expectRefusal(team: TeamFolder, reason: string, next: string): Promise<void> {
  await using refused = new Rehearsal(team, '--yes');
  expect((await refused.child).exitCode).toBe(1);
  expect(refused.said).toContain(`reason: ${reason}\nnext: npx moult ${next}`);
}

test('a rehearsal upgrades an isolated copy of the backup while a client writes to the original', async () => {
  await using team = await TeamFolder.withCheckout();
  await using lab = await Laboratory.open(etcd, 3, [], { imageStore });
  const build = await createProduction(team, lab);
  await using opened = await lab.openForObservation('live', cluster);
  const members = clusterValues(etcd, opened.reach);
  await members.write(backedUp);
  const changes = lab.changes();
  await expectRefusal(team, 'backup-not-found', 'backup live');
  expect(lab.changes()).toEqual(changes);
  await team.moult('backup live');
  await team.edit('3.5.16', '3.5.30');
  await expectRefusal(team, 'image-not-found', 'build');
  await team.moult(build);
  const before = await inventory(lab);

  const written = new Map(backedUp);
  const stop = new AbortController();
  const workload = await requireCapability(etcd, 'workload')();
  const client = workload.target(`${cluster}-1`, opened.reach);
  const writing = (async () => {
    while (!stop.signal.aborted) {
      const key = `orders/later-${String(written.size)}`;
      expect(await client.put(key, 'open', AbortSignal.timeout(10_000))).toMatchObject({ kind: 'ok' });
      written.set(key, 'open');
      await sleep(500);
    }
  })();
  // Avoid an unhandled rejection. A failed write is reported later, when the test awaits `writing`.
  writing.catch(() => undefined);
  try {
    await using interrupted = new Rehearsal(team, '--yes');
    const abandoned = await interrupted.snapshotSaved();
    interrupted.child.kill('SIGINT');
    expect((await interrupted.child).exitCode, interrupted.said).toBe(130);
    await expectNothingLeft(lab, interrupted, [abandoned, team.path]);
    expect(await inventory(lab)).toEqual(before);
    await rm(abandoned, { recursive: true });

    await using rehearsal = new Rehearsal(team, '--yes', '--json');
    const folder = await rehearsal.snapshotSaved();
    await inspectCopy(lab, rehearsal.environment);
    const { exitCode, stdout } = await rehearsal.child;
    expect(exitCode, rehearsal.said).toBe(0);
    const { phases } = JSON.parse(stdout) as { phases: { name: string }[] };
    const restore = phases.find(({ name }) => name.startsWith('restore'))?.name ?? 'no such phase';
    const page = await readFile(join(folder, 'report.html'), 'utf8');
    for (const name of [restore, 'save-snapshot']) {
      expect(page).toMatch(new RegExp(`>${name}</th>\\s*<td class="figure">\\d`));
      expect(rehearsal.said).toMatch(new RegExp(`\\d m?s  ${name}\n`));
    }
    await expectNothingLeft(lab, rehearsal, [folder, team.path]);
    expect(await inventory(lab)).toEqual(before);
  } finally {
    stop.abort();
  }
  await writing;
  expect(written.size).toBeGreaterThan(100);
  await using afterwards = await lab.openForObservation('live', cluster);
  // Read all keys with one prefix query per member. The helper `missing` would open a connection for each of more than a thousand keys.
  for (const node of afterwards.reach.nodes) {
    const member = await connectToEtcd(afterwards.reach, node);
    const read = (prefix: string) => member.readPrefix(prefix, 'serializable', { deadlineMs: 10_000 });
    const entries = [...(await read('orders/')).entries, ...(await read('rehearsal/')).entries];
    expect(new Map(entries.map(({ key, value }) => [key, Buffer.from(value).toString()]))).toEqual(written);
  }
}, 2_400_000);
