import { AutoScalingClient } from '@aws-sdk/client-auto-scaling';
import { DescribeImagesCommand, EC2Client } from '@aws-sdk/client-ec2';
import { IAMClient } from '@aws-sdk/client-iam';
import { S3Client } from '@aws-sdk/client-s3';
import { STSClient } from '@aws-sdk/client-sts';
import { z } from 'zod';
import { LocalCloud } from '../cloud.js';
import { startMoto } from '../moto/process.js';
import { createMemoryHost } from '../machines/memory-host.js';
import { keepLedger, type Ledger } from './ledger.js';

/** The backend that the conformance suite runs against, selected by `MOULT_TARGET`. */
export type TargetKind = 'local' | 'memory' | 'aws' | 'moto';

/** The AWS clients and settings for the backend under test. */
export interface Target extends AsyncDisposable {
  readonly kind: TargetKind;
  readonly ec2: EC2Client;
  readonly scaling: AutoScalingClient;
  readonly iam: IAMClient;
  readonly s3: S3Client;
  readonly sts: STSClient;
  readonly region: string;
  /** The resources created through `ec2`. They are removed when the target is disposed, even after a failure. */
  readonly ledger: Ledger;
  /** The source addresses of this process, as seen by instances. */
  runnerCidrs(): Promise<readonly string[]>;
  /** An image to launch from. */
  readonly imageId: string;
  readonly endpoint: string | undefined;
  /** The local cloud, if that is the target. Tests use it only for inspection. */
  readonly cloud: LocalCloud | undefined;
}

const kinds: readonly TargetKind[] = ['local', 'memory', 'aws', 'moto'];

/** The target selected by `MOULT_TARGET`. */
export const targetKind: TargetKind = readKind(process.env['MOULT_TARGET'] ?? 'local');

function readKind(given: string): TargetKind {
  const kind = kinds.find((known) => known === given);
  if (kind === undefined) throw new Error(`MOULT_TARGET must be one of ${kinds.join(', ')}, not ${given}.`);
  return kind;
}

/** Starts the backend that the conformance tests run against, or connects to AWS. */
export async function openTarget(kind: TargetKind = targetKind): Promise<Target> {
  switch (kind) {
    case 'aws':
      return connectToAws();
    case 'moto':
      return startBareMoto();
    case 'local':
    case 'memory':
      return startLocalCloud(kind);
  }
}

async function startLocalCloud(kind: 'local' | 'memory'): Promise<Target> {
  const cloud = await LocalCloud.start({
    seed: 1,
    ...(kind === 'memory'
      ? { host: () => Promise.resolve(createMemoryHost()), registryDir: '/tmp/local-cloud-memory' }
      : {}),
  });
  const config = { region: cloud.region, endpoint: cloud.endpoint, credentials: cloud.credentials };
  const made = clients(config);
  return {
    kind,
    ...made,
    // No extra CIDR block has to be allowed: the tests connect from the VPC's router address, which is inside the VPC.
    runnerCidrs: () => Promise.resolve([]),
    region: cloud.region,
    imageId: cloud.baseImageId,
    endpoint: cloud.endpoint,
    cloud,
    [Symbol.asyncDispose]: () => clearAndClose(made.ledger, () => cloud[Symbol.asyncDispose]()),
  };
}

async function startBareMoto(): Promise<Target> {
  const server = await startMoto(`bare${process.pid}`, process.env);
  const endpoint = `http://127.0.0.1:${server.port}`;
  const credentials = { accessKeyId: 'AKIABAREMOTO00000000', secretAccessKey: 'none' };
  return {
    kind: 'moto',
    ...clients({ region: 'us-east-1', endpoint, credentials }),
    runnerCidrs: () => Promise.resolve([]),
    region: 'us-east-1',
    imageId: 'ami-0abcdef1234567890',
    endpoint,
    cloud: undefined,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}

/**
 * Connects to the AWS account and region of the environment, without a proxy. `MOULT_IMAGE` selects an image with sshd and the user
 * `admin`; the default is Debian's newest.
 */
async function connectToAws(): Promise<Target> {
  const region = process.env['AWS_REGION'] ?? 'us-east-1';
  const made = clients({ region });
  const imageId = process.env['MOULT_IMAGE'] ?? (await findNewestDebian(made.ec2));
  return {
    kind: 'aws',
    ...made,
    runnerCidrs: findRunnerCidrs,
    region,
    imageId,
    endpoint: undefined,
    cloud: undefined,
    [Symbol.asyncDispose]: () => clearAndClose(made.ledger, () => Promise.resolve()),
  };
}

/** Debian's own account: https://wiki.debian.org/Cloud/AmazonEC2Image */
const debian = '136693071363';

async function findNewestDebian(ec2: EC2Client): Promise<string> {
  const Filters = [{ Name: 'name', Values: ['debian-12-amd64-*'] }];
  const { Images = [] } = await ec2.send(new DescribeImagesCommand({ Owners: [debian], Filters }));
  const [newest] = Images.sort((one, other) =>
    (other.CreationDate ?? '').localeCompare(one.CreationDate ?? ''),
  );
  if (newest?.ImageId === undefined)
    throw new Error('This account sees no image of Debian 12; name one of the region in MOULT_IMAGE.');
  return newest.ImageId;
}

/** Removes the tests' resources, then closes the target even if that failed. */
async function clearAndClose(ledger: Ledger, end: () => Promise<void>): Promise<void> {
  try {
    await ledger.clear();
  } finally {
    await end();
  }
}

/** Returns this host's public address, from `MOULT_RUNNER_CIDR` or checkip.amazonaws.com. */
async function findRunnerCidrs(): Promise<readonly string[]> {
  const told = process.env['MOULT_RUNNER_CIDR'];
  if (told !== undefined) return [z.cidrv4().parse(told)];
  const answer = await fetch('https://checkip.amazonaws.com/', { signal: AbortSignal.timeout(10_000) });
  return [`${z.ipv4().parse((await answer.text()).trim())}/32`];
}

interface ClientConfig {
  readonly region: string;
  readonly endpoint?: string;
  readonly credentials?: { readonly accessKeyId: string; readonly secretAccessKey: string };
}

function clients(config: ClientConfig): Pick<Target, 'ec2' | 'scaling' | 'iam' | 's3' | 'sts' | 'ledger'> {
  const ec2 = new EC2Client(config);
  return {
    ec2,
    ledger: keepLedger(ec2),
    scaling: new AutoScalingClient(config),
    iam: new IAMClient(config),
    s3: new S3Client(config),
    sts: new STSClient(config),
  };
}
