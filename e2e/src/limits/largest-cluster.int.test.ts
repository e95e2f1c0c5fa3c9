import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  CreateImageCommand,
  DescribeSecurityGroupRulesCommand,
  RunInstancesCommand,
  TerminateInstancesCommand,
} from '@aws-sdk/client-ec2';
import { paginateGetParametersByPath } from '@aws-sdk/client-ssm';
import { newClients } from '@moult/aws';
import {
  type Clients,
  closeClients,
  listClusterInstances,
  importKeyPair,
  listResources,
  newLoginKey,
} from '@moult/aws/internal';
import { builtInServices } from '@moult/cli/internal';
import { describeImage, tagList } from '@moult/image-builder/internal';
import { LocalCloud } from '@moult/local-cloud';
import { createMemoryHost } from '@moult/local-cloud/internal';
import { buildImages, imageIdentity } from '@moult/operator/internal';
import { workspace } from '@moult/rehearsal';
import { expect, onTestFinished, test } from 'vitest';
import { processFrontend } from '@moult/cli/internal/output';

// The most nodes and tags that a definition may have, with the longest names. Instances exist only in memory, so no member ever starts.
const [cluster, environment] = ['c'.repeat(20), 'e'.repeat(24)];
const version = '5.0.9';
const tags = Object.fromEntries(
  Array.from({ length: 30 }, (_, at) => [String(at).padStart(128, 'k'), 'v'.repeat(256)]),
);
const definition = {
  name: cluster,
  service: { name: 'cassandra', version },
  nodes: 48,
  volume: { sizeGiB: 16_384, iops: 80_000 },
  tags,
  keyPair: 'operator',
  operatorCidr: '203.0.113.7/32',
  environments: { [environment]: {} },
};
const polling = { timeout: 900_000, interval: 1_000 };

/** Pins an empty image that has the tags of a tested one. */
async function pinImage(cloud: LocalCloud, { ec2, ec2Reads }: Clients, folder: string): Promise<void> {
  const launch = new RunInstancesCommand({
    ImageId: cloud.baseImageId,
    InstanceType: 't3.small',
    MinCount: 1,
    MaxCount: 1,
  });
  const InstanceId = (await ec2.send(launch)).Instances?.[0]?.InstanceId ?? '';
  await cloud.idle();
  const frontend = processFrontend();
  const context = {
    frontend,
    say: () => undefined,
    signal: new AbortController().signal,
    now: () => new Date(),
  };
  await buildImages({
    invocation: { args: [], options: {}, environment: cloud.env, services: builtInServices, folder },
    environment,
    say: context.say,
    frontend,
    open: () =>
      Promise.resolve({
        ...context,
        account: cloud.accountId,
        ec2: () => Promise.resolve(ec2Reads),
        bake: async (defined) => {
          const identity = imageIdentity(defined.definition);
          const Tags = tagList({
            'moult:image': identity.name,
            'moult:version': identity.version,
            'moult:status': 'tested',
            'moult:sources': `cassandra=url:${version}:0`,
          });
          const capture = {
            InstanceId,
            Name: 'empty',
            TagSpecifications: [{ ResourceType: 'image' as const, Tags }],
          };
          const { ImageId: imageId = '' } = await ec2.send(new CreateImageCommand(capture));
          await expect
            .poll(async () => (await describeImage(ec2Reads, imageId))?.State, polling)
            .toBe('available');
          return { imageId, base: { imageId: cloud.baseImageId, name: 'debian' } };
        },
        [Symbol.dispose]: () => undefined,
      }),
  });
  await ec2.send(new TerminateInstancesCommand({ InstanceIds: [InstanceId] }));
}

/** Starts `moult` in a folder. `ended` resolves to its exit code. */
function moult(cwd: string, variables: Readonly<Record<string, string>>, ...args: readonly string[]) {
  const child = spawn(process.execPath, [join(workspace, 'packages/cli/dist/embedded-main.js'), ...args], {
    cwd,
    env: { ...process.env, ...variables },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  let said = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (chunk: Buffer) => (said += String(chunk)));
  return { child, said: () => said, ended: once(child, 'close').then(([code]: unknown[]) => code) };
}

/** Checks the default quotas that the local cloud does not enforce. */
async function expectWithinQuotas(cloud: LocalCloud, { ec2Reads, ssm }: Clients): Promise<void> {
  const sizes: number[] = [];
  const below = { Path: `/moult/${environment}`, Recursive: true, WithDecryption: true };
  for await (const { Parameters = [] } of paginateGetParametersByPath({ client: ssm }, below))
    sizes.push(...Parameters.map(({ Value = '' }) => Buffer.byteLength(Value)));
  expect(sizes.length, 'SSM parameters').toBeGreaterThan(2 * 48);
  expect(Math.max(...sizes), 'bytes of a standard SSM parameter').toBeLessThanOrEqual(4_096);
  const { SecurityGroupRules = [] } = await ec2Reads.send(new DescribeSecurityGroupRulesCommand({}));
  expect(SecurityGroupRules.length, 'rules of all security groups').toBeLessThanOrEqual(60);
  const calls = cloud.calls().map(({ parameters }) => parameters);
  const mostKeys = (pattern: RegExp): number =>
    calls.reduce(
      (most, call) => Math.max(most, Object.keys(call).filter((key) => pattern.test(key)).length),
      0,
    );
  expect(mostKeys(/^Filter\.\d+\.Value\./), 'filter values of a call').toBeLessThanOrEqual(200);
  expect(mostKeys(/^TagSpecification\.1\.Tag\.\d+\.Key/), 'tags of a resource').toSatisfy(
    (count: number) => count > 30 && count <= 50,
  );
  const policies = calls.flatMap(({ PolicyDocument: text }) => text?.length ?? []);
  expect(policies).toHaveLength(1);
  expect(policies[0], 'characters of the inline policy').toBeLessThanOrEqual(10_240);
}

test('EC2, IAM and SSM accept the stack, the secrets and the instances of 48 nodes', async () => {
  const host = () => Promise.resolve(createMemoryHost());
  await using cloud = await LocalCloud.start({ seed: 48, host, strict: true, throttling: 'ec2' });
  const clients = newClients({
    endpoint: cloud.endpoint,
    region: cloud.region,
    credentials: cloud.credentials,
  });
  onTestFinished(() => closeClients(clients));
  const folder = await mkdtemp(join(tmpdir(), 'moult-largest-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await writeFile(
    join(folder, 'moult.config.ts'),
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`,
  );
  const { privateKey, publicKey } = newLoginKey('operator');
  await writeFile(join(folder, 'key'), privateKey, { mode: 0o600 });
  await importKeyPair(clients.ec2, { name: 'operator', publicKey, tags: {} });
  await pinImage(cloud, clients, folder);
  // The instances' addresses have no route on this host, so SSH goes to a bastion that closes every connection.
  await using bastion = createServer((socket) => socket.destroy());
  await once(bastion.listen(0, '127.0.0.1'), 'listening');
  const MOULT_VIA = `127.0.0.1:${String((bastion.address() as AddressInfo).port)}`;
  const variables = { ...cloud.env, MOULT_VIA, MOULT_IDENTITY_FILE: join(folder, 'key'), MOULT_HOME: '' };

  const policy = moult(folder, variables, 'policy', environment, '--part', '1');
  expect(await policy.ended, policy.said()).toBe(0);
  const apply = moult(folder, variables, 'apply', environment, '--yes');
  const running = async () =>
    (await listClusterInstances(clients.ec2Reads, { environment, cluster })).filter(
      ({ state }) => state === 'running',
    );
  await expect
    .poll(async () => apply.child.exitCode !== null || (await running()).length === 48, polling)
    .toBe(true);
  expect(await running(), apply.said()).toHaveLength(48);
  apply.child.kill('SIGKILL');
  await apply.ended;
  const refusals = cloud
    .calls()
    .filter(({ outcome }) =>
      /InvalidParameter|Validation|Malformed|(?<!Request)LimitExceeded/.test(JSON.stringify(outcome)),
    );
  expect(refusals.map(({ action, outcome }) => [action, outcome])).toEqual([]);
  await expectWithinQuotas(cloud, clients);

  const destroy = moult(folder, variables, 'destroy', environment, '--yes', '--delete-data');
  expect(await destroy.ended, destroy.said()).toBe(0);
  await expect.poll(() => listResources(clients.ec2Reads, environment), { timeout: 20_000 }).toEqual([]);
}, 1_800_000);
