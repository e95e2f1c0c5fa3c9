import { randomInt } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  AuthorizeSecurityGroupIngressCommand,
  CreateSecurityGroupCommand,
  CreateSubnetCommand,
  CreateVpcCommand,
  EC2Client,
  ImportKeyPairCommand,
} from '@aws-sdk/client-ec2';
import {
  AddRoleToInstanceProfileCommand,
  CreateInstanceProfileCommand,
  CreateRoleCommand,
  IAMClient,
  PutRolePolicyCommand,
} from '@aws-sdk/client-iam';
import { SSMClient } from '@aws-sdk/client-ssm';
import { ClusterSecrets, thisProcess, withAllPages } from '@moult/aws/internal';
import { build } from '@moult/image-builder';
import {
  loginKey,
  type BuildEvent,
  type BuildResult,
  type BuildSettings,
  type LoadedDefinition,
} from '@moult/image-builder/internal';
import { LocalCloud } from '@moult/local-cloud';
import type { StartOptions } from '@moult/local-cloud/internal';

/** A local cloud with a VPC, a key pair, and an IAM role that can find peers and read secrets. */
export interface Testbed extends AsyncDisposable {
  readonly cloud: LocalCloud;
  readonly ec2: EC2Client;
  readonly vpcId: string;
  /** The first two octets of the VPC's CIDR block. */
  readonly prefix: string;
  readonly subnetId: string;
  readonly groupId: string;
  readonly keyName: string;
  readonly privateKey: string;
  readonly profileName: string;
  readonly events: BuildEvent[];
  /** The download cache, shared by test runs and verified by checksum. */
  readonly cacheDir: string;
  readonly logDir: string;
}

/** The image cache that this checkout's tests and rehearsals share, keyed by the digest of the definition. */
const checkoutImages = join(import.meta.dirname, '../../../../.moult/images');

/**
 * Starts a testbed with its own CIDR block, so that parallel runs do not collide. With `images: 'kept'`, cached images are reused; use it
 * for tests of an image's behaviour rather than of its build.
 */
export async function startTestbed({
  images = 'new',
  ...options
}: StartOptions & { images?: 'new' | 'kept' } = {}): Promise<Testbed> {
  const cloud = await LocalCloud.start({
    strict: true,
    seed: 1,
    ...(images === 'kept' ? { imageStore: checkoutImages } : {}),
    ...options,
  });
  const { accessKeyId, secretAccessKey } = cloud.credentials;
  const client = {
    endpoint: cloud.endpoint,
    region: cloud.region,
    credentials: { accessKeyId, secretAccessKey },
  };
  const ec2 = withAllPages(new EC2Client(client));
  const { vpcId, prefix } = await createFreeVpc(ec2);
  const { Subnet } = await ec2.send(
    new CreateSubnetCommand({
      VpcId: vpcId,
      CidrBlock: `${prefix}.1.0/24`,
      AvailabilityZone: 'us-east-1a',
    }),
  );
  const { GroupId = '' } = await ec2.send(
    new CreateSecurityGroupCommand({ GroupName: 'cluster', Description: 'members', VpcId: vpcId }),
  );
  const inside = { IpProtocol: '-1', IpRanges: [{ CidrIp: `${prefix}.0.0/16` }] };
  await ec2.send(new AuthorizeSecurityGroupIngressCommand({ GroupId, IpPermissions: [inside] }));
  const login = loginKey('test');
  await ec2.send(
    new ImportKeyPairCommand({ KeyName: 'cluster', PublicKeyMaterial: Buffer.from(login.publicKey) }),
  );
  await createRole(new IAMClient(client));
  const logDir = await mkdtemp(join(tmpdir(), 'moult-image-logs-'));
  return {
    cloud,
    ec2,
    vpcId,
    prefix,
    subnetId: Subnet?.SubnetId ?? '',
    groupId: GroupId,
    keyName: 'cluster',
    privateKey: login.privateKey,
    profileName: 'node',
    events: [],
    cacheDir: join(tmpdir(), 'moult-test-sources'),
    logDir,
    [Symbol.asyncDispose]: async () => {
      await cloud[Symbol.asyncDispose]();
      await rm(logDir, { recursive: true, force: true });
    },
  };
}

/** Creates a VPC with a CIDR block that no other local cloud on this host uses. */
async function createFreeVpc(ec2: EC2Client): Promise<{ readonly vpcId: string; readonly prefix: string }> {
  const first = randomInt(39);
  for (let step = 0; step < 39; step += 1) {
    const prefix = `10.${211 + ((first + step) % 39)}`;
    try {
      const { Vpc } = await ec2.send(new CreateVpcCommand({ CidrBlock: `${prefix}.0.0/16` }));
      return { vpcId: Vpc?.VpcId ?? '', prefix };
    } catch (cause) {
      if (!(cause instanceof Error) || cause.name !== 'InvalidVpc.Range') throw cause;
    }
  }
  throw new Error('Every block from 10.211.0.0/16 to 10.249.0.0/16 is in use.');
}

async function createRole(iam: IAMClient): Promise<void> {
  const RoleName = 'node';
  const statement = (rest: object) => JSON.stringify({ Version: '2012-10-17', Statement: [rest] });
  const trust = { Effect: 'Allow', Principal: { Service: 'ec2.amazonaws.com' }, Action: 'sts:AssumeRole' };
  await iam.send(new CreateRoleCommand({ RoleName, AssumeRolePolicyDocument: statement(trust) }));
  const allowed = {
    Effect: 'Allow',
    Action: ['ec2:DescribeInstances', 'ssm:GetParameters'],
    Resource: '*',
  };
  await iam.send(
    new PutRolePolicyCommand({ RoleName, PolicyName: 'node', PolicyDocument: statement(allowed) }),
  );
  await iam.send(new CreateInstanceProfileCommand({ InstanceProfileName: RoleName }));
  await iam.send(new AddRoleToInstanceProfileCommand({ InstanceProfileName: RoleName, RoleName }));
}

/** Stores the secret `/moult/ENVIRONMENT/CLUSTER/NAME`, overwriting any earlier value, and waits until it can be read. */
export async function putSecret(testbed: Testbed, name: string, value: string): Promise<void> {
  const { accessKeyId, secretAccessKey } = testbed.cloud.credentials;
  const ssm = new SSMClient({
    endpoint: testbed.cloud.endpoint,
    region: testbed.cloud.region,
    credentials: { accessKeyId, secretAccessKey },
  });
  const [, , environment = '', cluster = '', secret = ''] = name.split('/');
  await new ClusterSecrets(ssm, { environment, cluster }).replace(secret, value);
}

/** Builds an image on the testbed. `settings` overrides the defaults. */
export async function bake(
  testbed: Testbed,
  loaded: LoadedDefinition,
  settings: Partial<BuildSettings> = {},
): Promise<BuildResult> {
  return build(loaded, {
    ec2: testbed.ec2,
    mode: 'publish',
    watch: (event) => {
      testbed.events.push(event);
    },
    cacheDir: testbed.cacheDir,
    logDir: testbed.logDir,
    subnetId: testbed.subnetId,
    sourceKind: 'debian',
    keepOnFailure: false,
    environment: {},
    owner: thisProcess(),
    now: () => new Date(),
    ...settings,
  });
}
