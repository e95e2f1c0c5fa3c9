import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import {
  DeleteObjectCommand,
  DeletePublicAccessBlockCommand,
  GetBucketEncryptionCommand,
  GetBucketLifecycleConfigurationCommand,
  GetBucketVersioningCommand,
  GetPublicAccessBlockCommand,
  ListObjectsV2Command,
  PutBucketLifecycleConfigurationCommand,
  PutBucketVersioningCommand,
  PutObjectCommand,
} from '@aws-sdk/client-s3';
import { GetInstanceProfileCommand } from '@aws-sdk/client-iam';
import { newClients } from '@moult/aws';
import { type Clients, closeClients } from '@moult/aws/internal';
import { LocalCloud } from '@moult/local-cloud';
import { parseReasons, type Reason } from '@moult/service';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';

const root = resolve(import.meta.dirname, '../../..');
const Bucket = 'moult-state-123456789012-us-east-1';

const leftoversRule = {
  Status: 'Enabled',
  Filter: { Prefix: 'moult/' },
  Expiration: { ExpiredObjectDeleteMarker: true },
  AbortIncompleteMultipartUpload: { DaysAfterInitiation: 7 },
};

let cloud: LocalCloud;
let clients: Clients;
let home: string;

beforeAll(async () => {
  cloud = await LocalCloud.start({ strict: true, seed: 1, baseImage: false });
  const { endpoint, region, credentials } = cloud;
  clients = newClients({ endpoint, region, credentials });
  home = await mkdtemp(join(tmpdir(), 'moult-setup-'));
});

afterAll(async () => {
  closeClients(clients);
  await cloud[Symbol.asyncDispose]();
  await rm(home, { recursive: true, force: true });
});

async function setUp(
  region = 'us-east-1',
): Promise<{ readonly code: number | undefined; readonly said: string }> {
  const env = { ...cloud.env, AWS_REGION: region, MOULT_HOME: home };
  const { exitCode: code, stderr: said } = await execa(
    process.execPath,
    ['infra/setup/dist/main.js', 'create'],
    {
      cwd: root,
      env,
      reject: false,
    },
  );
  return { code, said };
}

/** Once the state is in the bucket, each planned change is listed with its action and address. */
const plannedChange = /^ +\w+ aws_\w+\./m;

async function keys(): Promise<readonly (string | undefined)[]> {
  const { Contents = [] } = await clients.s3.send(new ListObjectsV2Command({ Bucket }));
  return Contents.map(({ Key }) => Key);
}

test('an account gets a versioned, encrypted and private bucket, which holds the setup’s own state', async () => {
  const { code, said } = await setUp();
  expect(said).toContain(Bucket);
  expect(said).toMatch(/\b15 minutes\b/);
  expect(code).toBe(0);
  const { s3, iam } = clients;
  expect((await s3.send(new GetBucketVersioningCommand({ Bucket }))).Status).toBe('Enabled');
  const { ServerSideEncryptionConfiguration } = await s3.send(new GetBucketEncryptionCommand({ Bucket }));
  expect(ServerSideEncryptionConfiguration?.Rules).toHaveLength(1);
  const { PublicAccessBlockConfiguration } = await s3.send(new GetPublicAccessBlockCommand({ Bucket }));
  expect(Object.values(PublicAccessBlockConfiguration ?? {})).toEqual([true, true, true, true]);
  const { Rules = [] } = await s3.send(new GetBucketLifecycleConfigurationCommand({ Bucket }));
  expect(Rules[0]?.NoncurrentVersionExpiration?.NoncurrentDays).toBe(30);
  expect(Rules[1]).toMatchObject(leftoversRule);
  const name = 'default_instance_profile';
  const profile = await iam.send(new GetInstanceProfileCommand({ InstanceProfileName: name }));
  expect(profile.InstanceProfile?.Roles?.[0]?.RoleName).toBe(name);
  expect(await keys()).toEqual(['terraform/setup']);
  const left = await readdir(home, { recursive: true });
  expect(left.filter((one) => one.endsWith('setup.tfstate'))).toEqual([]);
});

test('a second setup changes nothing', async () => {
  const { code, said } = await setUp();
  expect(said).not.toMatch(plannedChange);
  expect(code).toBe(0);
});

test('a bucket without the rule for leftovers gets it, and keeps the rules of its owner', async () => {
  const { s3 } = clients;
  const readRules = async () =>
    (await s3.send(new GetBucketLifecycleConfigurationCommand({ Bucket }))).Rules ?? [];
  const logs = {
    ID: 'logs',
    Status: 'Enabled',
    Filter: { Prefix: 'logs/' },
    Expiration: { Days: 9 },
  } as const;
  const LifecycleConfiguration = { Rules: [...(await readRules()).slice(0, 1), logs] };
  await s3.send(new PutBucketLifecycleConfigurationCommand({ Bucket, LifecycleConfiguration }));
  const before = await readRules();
  const { code, said } = await setUp();
  expect(code, said).toBe(0);
  expect(said).not.toMatch(plannedChange);
  expect(await readRules()).toEqual([...before, expect.objectContaining(leftoversRule)]);
});

test('a manual change is reverted and shown with before and after, and a deleted resource is named', async () => {
  const { s3 } = clients;
  const VersioningConfiguration = { Status: 'Suspended' } as const;
  await s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration }));
  await s3.send(new DeletePublicAccessBlockCommand({ Bucket }));
  const { code, said } = await setUp();
  expect(said).toContain('versioning_configuration[0].status: Suspended -> Enabled');
  expect(said).toContain('create aws_s3_bucket_public_access_block.');
  expect(code).toBe(0);
});

test('an existing bucket that is not in the state is imported', async () => {
  await clients.s3.send(new DeleteObjectCommand({ Bucket, Key: 'terraform/setup' }));
  const { code, said } = await setUp();
  expect(said).toMatch(/^ +(import|update) aws_s3_bucket\./m);
  expect(code).toBe(0);
  expect(await keys()).toEqual(['terraform/setup']);
});

test('the lock of a killed setup is reported, with the command that removes it', async () => {
  const lock = {
    ID: '0a1b2c3d-4e5f-4a6b-8c7d-000000000001',
    Operation: 'OperationTypeApply',
    Info: '',
    Who: 'ada@ops-1',
    Version: '1.12.0',
    Created: '2026-01-02T03:04:05Z',
    Path: `${Bucket}/terraform/setup`,
  };
  const Key = 'terraform/setup.tflock';
  await clients.s3.send(new PutObjectCommand({ Bucket, Key, Body: JSON.stringify(lock) }));
  const locked = await setUp();
  expect(parseReasons(locked.said)).toEqual(['state-locked'] satisfies Reason[]);
  expect(locked.said).toMatch(/ada@ops-1.* 2026-01-02 03:04:05 UTC/);
  const [, folder = ''] =
    new RegExp(`terraform -chdir=(\\S+) force-unlock ${lock.ID}\\.`).exec(locked.said) ?? [];
  expect(locked.said).toContain('next: npx @moult/infra-setup create --region us-east-1');
  expect(locked.code, locked.said).toBe(3);
  // Run the `terraform force-unlock` command that the error message suggests.
  const { MOULT_TERRAFORM: binary = 'terraform', MOULT_TF_CLI_CONFIG_FILE: TF_CLI_CONFIG_FILE } = process.env;
  const env = {
    ...cloud.env,
    AWS_REGION: 'us-east-1',
    ...(TF_CLI_CONFIG_FILE === undefined ? {} : { TF_CLI_CONFIG_FILE }),
  };
  await execa(binary, [`-chdir=${folder}`, 'force-unlock', '-force', lock.ID], { env });
  expect(await keys()).toEqual(['terraform/setup']);
  const { code, said } = await setUp();
  expect(code, said).toBe(0);
});

// These two run together, because the provider waits about a minute for the lifecycle rule of each new bucket.
test.concurrent('the setup of a second region imports the account’s instance profile, and leaves the first region unchanged', async () => {
  const { code, said } = await setUp('eu-west-1');
  expect(said).toMatch(/^ +(import|update) aws_iam_instance_profile\./m);
  expect(said).toContain('moult-state-123456789012-eu-west-1');
  expect(code).toBe(0);
  const first = await setUp();
  expect(first.said).not.toMatch(plannedChange);
  expect(first.code).toBe(0);
});

test.concurrent('a region that is newer than Terraform and its provider is set up', async () => {
  const { code, said } = await setUp('ap-southeast-6');
  expect(code, said).toBe(0);
  const state = new ListObjectsV2Command({ Bucket: 'moult-state-123456789012-ap-southeast-6' });
  expect((await clients.s3.send(state)).Contents).toMatchObject([{ Key: 'terraform/setup' }]);
});
