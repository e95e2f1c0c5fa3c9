import {
  allows,
  AwsEyes,
  closeClients,
  type ClusterSite,
  ClusterSecrets,
  type ClientOptions,
  clusterInstances,
  type Clients,
  connect,
  DeadlinePassed,
  Doors,
  type Ec2Parts,
  Ec2Belongings,
  Ec2Machines,
  environmentActions,
  failureOf,
  findImage,
  gated,
  guestStatusSchema,
  type HostKey,
  hostKeysInConsole,
  importKeyPair,
  listThings,
  newClients,
  newGossipKey,
  newLoginKey,
  operatorPolicy,
  parseHostKey,
  type Pins,
  poll,
  quoted,
  readHostKeys,
  S3CurrentRun,
  S3Journal,
  S3Lease,
  S3Pins,
  SshFailed,
  SshGuests,
  type SshSession,
  tagKeys,
  tagOf,
  upload,
} from '@moult/aws';
import type { Guests, Ports } from '@moult/rolling-upgrade';

const options: ClientOptions = {
  region: 'us-east-1',
  endpoint: 'http://127.0.0.1:9',
  credentials: { accessKeyId: 'none', secretAccessKey: 'none' },
};

const site: ClusterSite = {
  environment: 'prod',
  cluster: 'consul',
  nodes: [
    ...[
      {
        name: 'consul-1',
        zone: 'us-east-1a',
        subnetId: 'subnet-0a',
        volumeId: 'vol-0a',
        serviceAddress: '10.0.1.10',
      },
    ],
  ],
  tags: { team: 'blue' },
  instanceTags: { backup: 'no' },
};

/** A user's own store of pinned host keys, instead of S3. */
class MemoryPins implements Pins {
  readonly #keys = new Map<string, readonly HostKey[]>();
  keysOf(instance: string): Promise<readonly HostKey[] | null> {
    return Promise.resolve(this.#keys.get(instance) ?? null);
  }
  pin(instance: string, keys: readonly HostKey[]): Promise<readonly HostKey[]> {
    this.#keys.set(instance, keys);
    return Promise.resolve(keys);
  }
}

/** The engine's AWS ports, without the service driver. Constructing them calls no AWS API. */
function portsOn({ ec2, ec2Reads, s3 }: Clients): Omit<Ports, 'driver' | 'clock'> {
  const now = (): number => 0;
  const parts: Ec2Parts = { ec2, ec2Reads, site, now };
  const at = { bucket: 'state', prefix: 'prod/consul/' };
  const auth = { kind: 'agent', socket: '/run/agent' } as const;
  const doors = new Doors({
    ec2Reads,
    pins: new MemoryPins(),
    login: { user: 'admin', auth },
    port: 22,
    hostOf: ({ privateAddress, publicAddress }) => publicAddress ?? privateAddress,
  });
  const guests: Guests = new SshGuests(parts, doors, 'consul');
  return {
    machines: new Ec2Machines(parts),
    belongings: new Ec2Belongings(parts, { keepSnapshotsMs: 86_400_000 }),
    guests,
    eyes: new AwsEyes({ ec2Reads, site, doors, service: 'consul', now }),
    journal: new S3Journal(s3, { ...at, prefix: `${at.prefix}journal/1/` }),
    lease: new S3Lease(s3, { ...at, name: 'consul' }, now),
  };
}

/** Code that calls AWS or an instance. It is only compiled, never run. */
export async function asking(clients: Clients, signal: AbortSignal): Promise<readonly string[]> {
  const safe = gated(clients, () => Promise.resolve());
  const keys = await readHostKeys(safe.ec2Reads, 'i-0a', { deadlineMs: 60_000, everyMs: 1_000, signal });
  const { privateKey, publicKey } = newLoginKey('somebody');
  await importKeyPair(safe.ec2, { name: 'operator', publicKey, tags: { [tagKeys.environment]: 'prod' } });
  const session: SshSession = await connect(
    {
      name: 'i-0a',
      host: '10.0.1.10',
      port: 22,
      user: 'admin',
      auth: { kind: 'key', privateKey },
      hostKeys: keys,
    },
    { signal },
  );
  const { ended, stdout } = await session.exec('true', {
    input: 'x',
    deadlineMs: 1_000,
    keepBytes: 10,
    signal,
  });
  await upload(
    session,
    { path: '/x', content: Buffer.from('x'), mode: 0o600, owner: 'root' },
    { deadlineMs: 1 },
  );
  const found = await findImage(safe.ec2Reads, { name: 'consul', version: 'v2' });
  const things = await listThings(safe.ec2Reads, 'prod');
  const machines = await clusterInstances(safe.ec2Reads, { environment: 'prod', cluster: 'consul' });
  const at = { bucket: 'state', prefix: 'prod/consul/' };
  const { record } = await new S3CurrentRun(safe.s3, at).read();
  const pinned = await new S3Pins(safe.s3, at).keysOf('i-0a');
  const secrets = new ClusterSecrets(safe.ssm, { environment: 'prod', cluster: 'consul' });
  await secrets.ensure('gossip-key', newGossipKey);
  return [
    ...[ended.kind === 'exited' ? String(ended.code) : ended.kind, stdout, String(pinned?.length)],
    ...[found.kind === 'found' ? `${found.image.id} ${found.versions['consul'] ?? ''}` : found.because],
    ...things.map(({ kind, id, node = '' }) => `${kind} ${id} ${node}`),
    ...machines.map(({ id, node = '', templateVersion }) => `${id} ${node} ${String(templateVersion)}`),
    ...(record === null ? [] : [record.run, record.intent, record.release, record.by, record.since]),
    ...(await secrets.list()),
  ];
}

export async function results(): Promise<unknown> {
  const clients = newClients(options);
  const ports = portsOn(clients);
  closeClients(clients);
  const policy = operatorPolicy({
    account: '123456789012',
    region: 'us-east-1',
    environment: 'prod',
    cluster: 'consul',
    stateBucket: 'state',
    image: 'consul',
    keyPair: 'operator',
  });
  const { publicKey } = newLoginKey('somebody');
  const line = parseHostKey(publicKey);
  const late = await poll(() => Promise.resolve({ kind: 'not-yet', because: 'asleep' }), {
    what: 'it',
    everyMs: 1,
    deadlineMs: 5,
    random: () => 0.5,
  }).catch((error: unknown) => error);
  const status = { imageTest: 'passed', service: 'running', volume: { kind: 'unmounted' }, addresses: [] };
  return {
    ports: Object.keys(ports).sort(),
    mayDeleteAnything: allows(policy, {
      action: 'ec2:DeleteVolume',
      resource: 'arn:aws:ec2:us-east-1:123456789012:volume/vol-0a',
    }),
    actions: environmentActions.length > 0,
    key: line?.type,
    console: hostKeysInConsole('nothing'),
    word: quoted("it's"),
    polled: await poll(() => Promise.resolve({ kind: 'done', value: 7 }), {
      what: 'it',
      everyMs: 1,
      deadlineMs: 9,
    }),
    late: late instanceof DeadlinePassed ? [late.what, late.lastSeen] : late,
    failure: failureOf(new Error('x')).kind,
    refused: new SshFailed('host-key', 'another key').failure,
    tag: tagOf([{ Key: tagKeys.node, Value: 'consul-1' }], 'moult:node'),
    status: guestStatusSchema.parse(status),
  };
}
