import { createHash, randomBytes } from 'node:crypto';
import { DescribeSnapshotsCommand } from '@aws-sdk/client-ec2';
import { DeleteBucketCommand } from '@aws-sdk/client-s3';
import { ClusterSecrets, listVolumeSnapshots, removeObjects, removeResource } from '@moult/aws/internal';
import { builtInServices } from '@moult/cli/internal';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import { expectReason, imageStore, Laboratory, listDenials, takeBlock } from '@moult/laboratory';
import type { CallRecord } from '@moult/local-cloud/internal';
import { clusterValues } from '@moult/operator/internal';
import { connectToPostgres } from '@moult/postgres-probe/internal';
import { expect, test } from 'vitest';
import { commandsOf, createSmallCluster } from './small-cluster.js';
import { TeamFolder } from './team-folder.js';

const fromGuide = await commandsOf('copy-backups.md');
const prefix = 'moult/region/';

/** The team's folder, the source's region, and the destination's. */
interface Regions {
  readonly team: TeamFolder;
  readonly home: Laboratory;
  readonly far: Laboratory;
}

async function write(lab: Laboratory, environment: string, name: string): Promise<Map<string, string>> {
  const values = new Map(
    Array.from({ length: 200 }, (_, at) => [
      `${prefix}${name}-${String(at)}`,
      randomBytes(32).toString('hex'),
    ]),
  );
  await using opened = await lab.openForObservation(environment);
  await clusterValues(lab.service, opened.reach).write(values);
  return values;
}

function checksumOf(values: Iterable<readonly [string, string]>): string {
  const lines = [...values].map(([key, value]) => `${key}=${value}`);
  return createHash('sha256').update(lines.sort().join('\n')).digest('hex');
}

/** The checksum of the test's data on each member. */
async function readChecksums(lab: Laboratory, environment: string): Promise<readonly string[]> {
  await using opened = await lab.openForObservation(environment);
  const { reach } = opened;
  const readEtcd = async (node: string) =>
    (await (await connectToEtcd(reach, node)).readPrefix(prefix, 'serializable')).entries;
  const readPostgres = async (node: string) => (await connectToPostgres(reach, node)).readKeys(prefix);
  const read = lab.service.name === 'etcd' ? readEtcd : readPostgres;
  const toText = (stored: string | Uint8Array): string => Buffer.from(stored).toString();
  return await Promise.all(
    reach.nodes.map(async (node) =>
      checksumOf((await read(node)).map(({ key, value }) => [toText(key), toText(value)])),
    ),
  );
}

/** Adds `backup.copyTo` to the running cluster, which must change nothing, and copies the image. */
async function addDestination({ team, far }: Regions): Promise<void> {
  const dr = { region: far.cloud.region, network: { cidr: `10.${String(await takeBlock(64, 26))}.0.0/16` } };
  await team.edit(
    '"environments":{"dev":{',
    `"environments":{"dr":${JSON.stringify(dr)},"dev":{"backup":{"copyTo":"dr"},`,
  );
  await team.moult('plan dev');
  const { variables } = team;
  // Without an endpoint, each region is the local cloud that runs in it.
  team.variables = { ...variables, AWS_ENDPOINT_URL: '', MOULT_CLOUD: 'local' };
  await team.moult(fromGuide('build dr'));
  team.variables = variables;
}

/** IAM authorizes a copy by the tags of its original, which only the source's cloud knows. */
async function addOriginalTags(home: Laboratory, call: CallRecord): Promise<CallRecord> {
  const id = call.parameters['SourceSnapshotId'];
  if (id === undefined) return call;
  const { Snapshots } = await home.clients.ec2.send(new DescribeSnapshotsCommand({ SnapshotIds: [id] }));
  const tags = (Snapshots?.[0]?.Tags ?? []).map(({ Key = '', Value = '' }) => [Key, Value] as const);
  return { ...call, resourceTags: { [id]: Object.fromEntries(tags) } };
}

/** Runs `moult` in a region, and expects that the policies for that command allow its calls in the destination. */
async function runAudited({ team, home, far }: Regions, lab: Laboratory, line: string): Promise<string> {
  const policies = (await team.readPolicies(line)) ?? [];
  // Only the keys of the first region are valid in both.
  const key = home.audit.issueKey(line, policies);
  const { variables } = team;
  team.variables = { ...variables, ...lab.env('dev'), ...key, MOULT_HOME: '' };
  const said = await team.moult(line);
  team.variables = variables;
  process.stdout.write(said);
  const calls = far.cloud.calls().filter(({ caller }) => caller.accessKeyId === key['AWS_ACCESS_KEY_ID']);
  expect(calls).not.toEqual([]);
  const complete = await Promise.all(calls.map((call) => addOriginalTags(home, call)));
  expect(listDenials(complete, far.cloud, () => policies)).toEqual([]);
  return said;
}

/** Deletes the source's instances, parameters, snapshots and bucket. Its cloud keeps running, because it hosts the account's IAM. */
async function loseRegion(home: Laboratory): Promise<void> {
  const { ec2, s3, ssm } = home.clients;
  await Promise.all((await home.instances()).map((id) => removeResource(ec2, { kind: 'instance', id })));
  for (const cluster of await ClusterSecrets.clustersOf(ssm, 'dev'))
    await new ClusterSecrets(ssm, { environment: 'dev', cluster }).deleteAll();
  for (const { id } of await listVolumeSnapshots(ec2, { environment: 'dev', cluster: home.service.name }))
    await removeResource(ec2, { kind: 'snapshot', id });
  for (const folder of ['moult/', 'terraform/'])
    await removeObjects(s3, { bucket: home.bucket, prefix: folder });
  await s3.send(new DeleteBucketCommand({ Bucket: home.bucket }));
}

test.each(
  builtInServices
    .filter(({ name }) => ['etcd', 'postgres'].includes(name))
    .map((one) => [one.name, one] as const),
)(
  '%s is restored in the second region after the first one is lost',
  async (name, builtIn) => {
    await using team = await TeamFolder.withCheckout();
    await using home = await Laboratory.open(await builtIn.load(), 3, [], {
      imageStore,
      region: 'eu-west-3',
    });
    await using far = await home.openRegion('ap-southeast-2');
    const regions = { team, home, far };
    await createSmallCluster(team, home, name);
    for (const application of ['shop', 'intern']) await team.moult(`access dev issue ${application}`);
    const checksums = Array<string>(3).fill(checksumOf(await write(home, 'dev', 'kept')));
    await expect.poll(() => readChecksums(home, 'dev'), { timeout: 30_000 }).toEqual(checksums);
    await team.moult('backup dev');

    await addDestination(regions);
    const copied = await runAudited(regions, home, fromGuide('backup prod --if-older-than 20h'));
    expect(copied).not.toContain('warning');
    await runAudited(regions, home, 'access dev end intern --yes');
    await write(home, 'dev', 'lost');
    await loseRegion(home);
    expectReason({ said: await team.moult('restore dev --yes', 4) }, 'backup-not-found');

    const callsBefore = new Set(home.cloud.calls());
    expect(await runAudited(regions, far, fromGuide('backup dr list --from prod'))).toMatch(/\d{8}-\d{6}/);
    await runAudited(regions, far, `${fromGuide('restore dr --from prod')} --yes`);
    const regional = home.cloud
      .calls()
      .filter((call) => !callsBefore.has(call) && !['iam', 'sts'].includes(call.service));
    expect(regional).toEqual([]);
    expect(await readChecksums(far, 'dr')).toEqual(checksums);
    const applications = await runAudited(regions, far, 'access dr list');
    expect([applications.includes('shop'), applications.includes('intern')]).toEqual([true, false]);
    await write(far, 'dr', 'probe');
    process.stdout.write(`${name}: every member in both regions has the checksum ${checksums[0] ?? ''}\n`);
  },
  2_400_000,
);
