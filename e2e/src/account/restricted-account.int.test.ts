import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { DescribeVpcsCommand } from '@aws-sdk/client-ec2';
import { newClients } from '@moult/aws';
import { closeClients } from '@moult/aws/internal';
import { LocalCloud } from '@moult/local-cloud';
import { parseReport } from '@moult/report';
import { outcomeSchema, sourcesEnvironment, workspace } from '@moult/rehearsal';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';

const definition = {
  name: 'orders',
  service: { name: 'etcd', version: '3.5.16' },
  tags: { team: 'payments' },
  environments: { prod: {} },
};

/** The calls that create a resource with tags. The other `Create` calls make parts of a resource, which have none. */
const creating =
  /^(Create(?!Tags|Route$|LaunchTemplateVersion|SubnetCidrReservation|Bucket|MultipartUpload)|RunInstances|ImportKeyPair|AuthorizeSecurityGroup)/;

test('a rehearsal on AWS builds without a default VPC, and creates everything with the tags of the definition', async () => {
  await using cloud = await LocalCloud.start({
    seed: 12,
    baseImage: 'at-launch',
    strict: true,
    defaultVpc: false,
  });
  const cwd = await mkdtemp(join(tmpdir(), 'moult-account-'));
  onTestFinished(() => rm(cwd, { recursive: true }));
  await writeFile(
    join(cwd, 'moult.config.ts'),
    `import { defineCluster } from '@moult/moult';\nexport default defineCluster(${JSON.stringify(definition)});\n`,
  );
  const program = [
    '--conditions=@moult/source',
    '--import',
    import.meta.resolve('tsx'),
    join(workspace, 'packages/rehearsal/src/rehearse/main.ts'),
  ];
  const env = { ...sourcesEnvironment(process.env), ...cloud.env };
  // The exit code also depends on speed, which cannot be attributed to a busy host on AWS.
  const { stdout, stderr } = await promisify(execFile)(
    process.execPath,
    [...program, '--cloud', 'aws', '--yes', '--json'],
    { cwd, env },
  ).catch((error: unknown) => z.object({ stdout: z.string(), stderr: z.string() }).parse(error));
  const outcome = outcomeSchema.parse(JSON.parse(stdout));
  if (outcome.outcome !== 'told') throw new Error(`${outcome.error}\n${stderr}`);

  const calls = cloud.calls().filter(({ action }) => creating.test(action));
  expect(calls.map(({ action }) => action)).toEqual(
    expect.arrayContaining(['CreateImage', 'CreateRole', 'CreateSnapshot']),
  );
  const untagged = calls.filter(({ parameters }) => {
    const entries = Object.entries(parameters);
    const types = entries.filter(([name]) => /^TagSpecification\.\d+\.ResourceType$/.test(name)).length;
    return entries.filter(([, value]) => value === 'payments').length < Math.max(1, types);
  });
  expect.soft(untagged.map(({ action, parameters }) => [action, parameters])).toEqual([]);
  const parsed = parseReport(await readFile(outcome.report.json, 'utf8'));
  if (parsed.kind !== 'report') throw new Error(parsed.because);
  expect
    .soft(parsed.report.checks.filter(({ held, name }) => held !== 'yes' && !/^at (least|most) /.test(name)))
    .toEqual([]);
  expect(outcome.left).toEqual({ kind: 'nothing' });
  const clients = newClients({
    endpoint: cloud.endpoint,
    region: cloud.region,
    credentials: cloud.credentials,
  });
  onTestFinished(() => closeClients(clients));
  expect((await clients.ec2Reads.send(new DescribeVpcsCommand({}))).Vpcs).toEqual([]);
  await rm(dirname(outcome.report.json), { recursive: true });
});
