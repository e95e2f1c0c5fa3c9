import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFile, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import {
  CreateImageCommand,
  CreateVolumeCommand,
  DescribeImagesCommand,
  DescribeVolumesCommand,
} from '@aws-sdk/client-ec2';
import { newClients } from '@moult/aws';
import {
  readCallerIdentity,
  type Clients,
  closeClients,
  listClusterInstances,
  listResources,
  poll,
  tagKeys,
} from '@moult/aws/internal';
import { LocalCloud } from '@moult/local-cloud';
import { defaultStateBucket } from '@moult/operator/internal';
import { parseReport } from '@moult/report';
import {
  imageStore,
  loadRehearsal,
  outcomeSchema,
  provideImage,
  readRecords,
  type RunRecord,
  sourcesEnvironment,
  tagBuildResources,
  workspace,
} from '@moult/rehearsal';
import { afterAll, beforeAll, expect, test } from 'vitest';

const consul = await loadRehearsal('consul');

// These tests run `rehearse --cloud aws` against an AWS-compatible endpoint. The command does not know that it is the local cloud.
let cloud: LocalCloud;
let clients: Clients;
let bucket: string;

beforeAll(async () => {
  cloud = await LocalCloud.start({ strict: true, seed: 11, imageStore, baseImage: 'at-launch' });
  clients = connect();
  bucket = defaultStateBucket((await readCallerIdentity(clients.sts)).account, cloud.region);
  // Builds the images first, as in an account that has been used before. The rehearsal must reuse and keep them.
  const parts = { clients, watch: () => undefined, signal: new AbortController().signal };
  for (const { image } of [consul.from, consul.to])
    await provideImage(await consul.definition(image.version), parts);
});
afterAll(async () => {
  closeClients(clients);
  await cloud[Symbol.asyncDispose]();
});

function connect(): Clients {
  const { region, endpoint, credentials } = cloud;
  return newClients({ region, endpoint, credentials });
}

function rehearse(...flags: readonly string[]): ChildProcess {
  const program = [
    '--conditions=@moult/source',
    '--import',
    'tsx',
    'packages/rehearsal/src/rehearse/main.ts',
    '--service',
    'consul-os',
  ];
  return spawn(process.execPath, [...program, '--cloud', 'aws', ...flags], {
    cwd: workspace,
    env: { ...sourcesEnvironment(process.env), ...cloud.env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
}

/** Waits for a command to exit, and returns its exit code and output. */
async function ended(child: ChildProcess): Promise<{ code: number | null; out: string; err: string }> {
  const said = (stream: Readable | null): Promise<string> =>
    stream === null ? Promise.resolve('') : text(stream);
  const exit = once(child, 'exit') as Promise<[code: number | null]>;
  const [[code], out, err] = await Promise.all([exit, said(child.stdout), said(child.stderr)]);
  return { code, out, err };
}

/** Starts a rehearsal and kills it as soon as its cluster has an instance. */
async function killedRun(): Promise<RunRecord> {
  const child = rehearse('--yes');
  const end = ended(child);
  const record = await poll(
    async () => {
      if (child.exitCode !== null) throw new Error((await end).err);
      const [one] = await readRecords(clients.s3, bucket);
      const of = { environment: one?.environment ?? 'none', cluster: consul.name };
      const machines = await listClusterInstances(clients.ec2Reads, of);
      return one !== undefined && machines.length > 0
        ? { kind: 'done', value: one }
        : { kind: 'not-yet', because: 'no machine' };
    },
    { what: 'a machine of the cluster', everyMs: 500, deadlineMs: 600_000, isFatal: () => true },
  );
  child.kill('SIGKILL');
  await end;
  return record;
}

/** Creates the leftovers of a killed image build: a published image, and a volume with the build tag. */
async function bakeFor(record: RunRecord): Promise<{ readonly image: string; readonly volume: string }> {
  const baking = connect();
  tagBuildResources(baking.ec2Reads, record);
  const [machine] = await listClusterInstances(clients.ec2Reads, { ...record, cluster: consul.name });
  const mark = { Key: 'moult:build', Value: 'consul-v1' };
  const capture = new CreateImageCommand({
    InstanceId: machine?.id,
    Name: 'built-and-killed',
    TagSpecifications: [{ ResourceType: 'image', Tags: [{ Key: 'moult:image', Value: 'consul' }] }],
  });
  // Retries the image capture, because the instance may still be starting.
  const { ImageId: image = '' } = await poll(
    async () => ({ kind: 'done', value: await baking.ec2Reads.send(capture) }),
    { what: 'an image', everyMs: 500, deadlineMs: 60_000 },
  );
  const { VolumeId: volume = '' } = await baking.ec2Reads.send(
    new CreateVolumeCommand({
      AvailabilityZone: `${cloud.region}a`,
      Size: 1,
      TagSpecifications: [{ ResourceType: 'volume', Tags: [mark] }],
    }),
  );
  closeClients(baking);
  return { image, volume };
}

const imagesThere = async (): Promise<readonly string[]> => {
  const { Images = [] } = await clients.ec2Reads.send(new DescribeImagesCommand({ Owners: ['self'] }));
  return Images.flatMap(({ ImageId }) => ImageId ?? []).sort();
};

test('without a terminal and without --yes, it prints the cost and creates nothing', async () => {
  const before = cloud.calls().length;
  const { code, err } = await ended(rehearse());
  expect([code, err]).toEqual([1, expect.stringMatching(/Estimate: [^]*--yes/)]);
  const made = cloud.calls().slice(before);
  expect(
    made.filter(({ action }) => /^(Run|Create|Import|Register)/.test(action) && action !== 'CreateBucket'),
  ).toEqual([]);
});

// Safety rule: only the killed rehearsal's resources are deleted.
test('a rehearsal cleans up after a killed one, passes its safety checks, and keeps existing resources', async () => {
  const stranger = { Key: tagKeys.environment, Value: 'test-0a0b0c0d' };
  const { VolumeId } = await clients.ec2Reads.send(
    new CreateVolumeCommand({
      AvailabilityZone: `${cloud.region}a`,
      Size: 1,
      TagSpecifications: [{ ResourceType: 'volume', Tags: [stranger] }],
    }),
  );
  const images = await imagesThere();
  const killed = await killedRun();
  const left = await listResources(clients.ec2Reads, killed.environment);
  expect(left.length).toBeGreaterThan(10);
  expect(left.filter(({ expires }) => expires === undefined)).toEqual([]);
  const built = await bakeFor(killed);
  // Polls until the new image is listed, because EC2 reads are eventually consistent.
  await expect.poll(imagesThere, { timeout: 20_000 }).toContain(built.image);

  const { out, err } = await ended(rehearse('--yes', '--json'));
  expect(err).toContain(killed.environment);
  const outcome = outcomeSchema.parse(JSON.parse(out));
  if (outcome.outcome !== 'told') throw new Error(`${outcome.error}\n${err}`);
  expect(outcome.left).toEqual({ kind: 'nothing' });
  const parsed = parseReport(await readFile(outcome.report.json, 'utf8'));
  if (parsed.kind !== 'report') throw new Error(parsed.because);
  // Ignore the checks on speed. On AWS a slow result cannot be attributed to a busy host, because the members' CPU waits cannot be
  // measured.
  const isSpeed = ({ name }: { readonly name: string }): boolean => /^at (least|most) /.test(name);
  expect(parsed.report.checks.filter((one) => one.held !== 'yes' && !isSpeed(one))).toEqual([]);

  expect((await listResources(clients.ec2Reads, null)).map(({ id }) => id)).toEqual([VolumeId]);
  expect(await imagesThere()).toEqual(images);
  const { Volumes = [] } = await clients.ec2Reads.send(new DescribeVolumesCommand({}));
  expect(Volumes.map((one) => one.VolumeId)).toEqual([VolumeId]);
  expect(await readRecords(clients.s3, bucket)).toEqual([]);
  await rm(dirname(outcome.report.json), { recursive: true });
});
