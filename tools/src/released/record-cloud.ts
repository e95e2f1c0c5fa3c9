import { hostname, tmpdir } from 'node:os';
import {
  DescribeImagesCommand,
  DescribeInstancesCommand,
  DescribeSnapshotsCommand,
  DescribeVolumesCommand,
} from '@aws-sdk/client-ec2';
import { GetObjectCommand, ListBucketsCommand, type S3Client } from '@aws-sdk/client-s3';
import { type Clients, ClusterSecrets, listObjects } from '@moult/aws/internal';
import { recordFixture, root } from './baseline.js';

/** Fixtures of an adopted or a defined cluster are named like those of a release's cluster, with this prefix. */
export type FixturePrefix = '' | 'adopted-' | 'defined-';

/**
 * Records what a released commit's commands stored in a local cloud: the state bucket, and the responses of EC2 and SSM, which
 * hold the tags and the parameter names. Secrets and the names and paths of this host are replaced.
 */
export async function recordCloud(clients: Clients, commit: string, prefix: FixturePrefix): Promise<void> {
  const objects = await readStateBucket(clients.s3);
  const { answers, secrets } = prefix === '' ? await readParameters(clients) : { answers: {}, secrets: [] };
  const scrubbed = (content: object): object => JSON.parse(scrub(JSON.stringify(content), secrets)) as object;
  recordFixture(commit, `${prefix}state-bucket.json`, scrubbed(objects));
  recordFixture(
    commit,
    `${prefix}answers.json`,
    scrubbed({ ...(await describeResources(clients)), ...answers }),
  );
}

/** Replaces, in JSON text, these secrets by dummies of the same shape, and this host's names and paths by neutral ones. */
export function scrub(json: string, secrets: readonly string[] = []): string {
  const escaped = secrets.map((secret) => JSON.stringify(secret).slice(1, -1));
  return escaped
    .reduce((text, secret) => text.replaceAll(secret, dummyOf(secret)), json)
    .replaceAll(new RegExp(`[\\w.-]+@${hostname()}(\\.pid\\d+)?`, 'g'), 'operator@laptop')
    .replaceAll(new RegExp(`${root}(/\\.moult/released/\\w+)?`, 'g'), '/home/operator/moult')
    .replaceAll(`${tmpdir()}/moult-`, '/home/operator/tmp/moult-');
}

/** A dummy value for a secret, with the same length, padding, PEM headers and line breaks. */
function dummyOf(secret: string): string {
  return secret.replaceAll(/-----[A-Z ]+-----|\\n|[A-Za-z0-9+/]/g, (part) =>
    part.length === 1 ? 'A' : part,
  );
}

async function readStateBucket(s3: S3Client): Promise<Record<string, string>> {
  const { Buckets = [] } = await s3.send(new ListBucketsCommand({}));
  const bucket = Buckets.find(({ Name = '' }) => Name.startsWith('moult-state-'))?.Name;
  if (bucket === undefined) throw new Error('The cloud has no state bucket.');
  const objects: Record<string, string> = {};
  for (const key of await listObjects(s3, { bucket, prefix: '' })) {
    // A backup's parts are encrypted with a key that is not recorded. The machine test restores them.
    if (/\/backups\/.*\/(?!manifest\.json$)[^/]+$/.test(key)) continue;
    const { Body } = await s3.send(new GetObjectCommand({ Bucket: bucket, Key: key }));
    objects[key] = (await Body?.transformToString()) ?? '';
  }
  return objects;
}

async function describeResources({ ec2Reads: ec2 }: Clients): Promise<object> {
  const running = [{ Name: 'instance-state-name', Values: ['pending', 'running', 'stopping', 'stopped'] }];
  const { Images } = await ec2.send(new DescribeImagesCommand({ Owners: ['self'] }));
  const { Reservations } = await ec2.send(new DescribeInstancesCommand({ Filters: running }));
  const { Snapshots } = await ec2.send(new DescribeSnapshotsCommand({ OwnerIds: ['self'] }));
  const { Volumes } = await ec2.send(new DescribeVolumesCommand({}));
  return {
    DescribeImages: { Images },
    DescribeInstances: { Reservations },
    DescribeSnapshots: { Snapshots },
    DescribeVolumes: { Volumes },
  };
}

/** Captures SSM's raw responses while the secrets of the Consul cluster in `dev` are listed and read. */
async function readParameters({ ssm }: Clients): Promise<{ answers: object; secrets: readonly string[] }> {
  const answers: Record<string, object> = {};
  const capture = 'captureResponse';
  ssm.middlewareStack.add(
    (next, { commandName = '' }) =>
      async (args) => {
        const result = await next(args);
        const { Parameters } = result.output as { readonly Parameters?: unknown };
        answers[commandName.replace('Command', '')] = { Parameters };
        return result;
      },
    { step: 'initialize', name: capture },
  );
  try {
    const store = new ClusterSecrets(ssm, { environment: 'dev', cluster: 'consul' });
    const values = await store.read(await store.list());
    return { answers, secrets: [...values.values()] };
  } finally {
    ssm.middlewareStack.remove(capture);
  }
}
