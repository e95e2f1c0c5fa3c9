import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EC2Client } from '@aws-sdk/client-ec2';
import type { ClusterDescription, ClusterSpec } from '@moult/cluster-stack/internal';
import { onTestFinished } from 'vitest';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';
import { commandHints } from '../messages/command-hints.js';
import { consulLoopback } from '@moult/consul-probe/internal';
import { awsClients } from './aws-clients.js';
import { MemoryObjects } from './memory-objects.js';
import { createTestFrontend } from './test-frontend.js';

/** The description of a three-node cluster that Terraform has created. */
export const description: ClusterDescription = {
  environment: 'prod',
  cluster: 'consul',
  release: 'infra-v1',
  region: 'us-east-1',
  vpcId: 'vpc-0a',
  cidr: '10.7.0.0/16',
  securityGroupId: 'sg-0a',
  imageId: 'ami-0123456789abcdef0',
  launchTemplate: { id: 'lt-0a', version: 1 },
  choices: {
    strategy: 'swap',
    operatorFrom: 'given',
    imageFrom: 'name',
    instanceType: 't3.small',
    keyPair: 'operator',
    operatorCidr: '10.7.0.1/32',
    dataVolumeGiB: 8,
  },
  nodes: ['a', 'b', 'c'].map((zone, at) => ({
    name: `consul-${String(at + 1)}`,
    zone: `us-east-1${zone}`,
    subnetId: `subnet-0${zone}`,
    volumeId: `vol-0${zone}`,
    serviceAddress: `10.7.${String(at)}.16`,
  })),
};

/** The account's responses, by command name. */
export type Answers = Readonly<Record<string, object>>;

const image = {
  ImageId: description.imageId,
  CreationDate: '2026-01-02T03:04:05Z',
  Architecture: 'x86_64',
  RootDeviceName: '/dev/sda1',
  Tags: [
    { Key: 'moult:status', Value: 'tested' },
    { Key: 'moult:sources', Value: 'consul=debian:1.8.7:x' },
  ],
};

/** The cluster's instances as launched, each with its node's data volume. */
export const instances = description.nodes.map(({ name, zone, volumeId }, at) => ({
  InstanceId: `i-${String(at + 1)}`,
  InstanceType: 't3.small',
  ImageId: description.imageId,
  State: { Name: 'running' },
  Placement: { AvailabilityZone: zone },
  BlockDeviceMappings: [{ DeviceName: '/dev/sdf', Ebs: { VolumeId: volumeId, DeleteOnTermination: false } }],
  Tags: [
    { Key: 'moult:node', Value: name },
    { Key: 'moult:release', Value: 'infra-v1' },
    { Key: 'moult:template-version', Value: '1' },
  ],
}));

/** A fake EC2 that returns these responses, and otherwise empty results. `expiration` is called for the credentials' expiry each time. */
export function account(answers: Answers, expiration?: () => Date): EC2Client {
  const credentials = () =>
    Promise.resolve({
      accessKeyId: 'test',
      secretAccessKey: 'test',
      ...(expiration === undefined ? {} : { expiration: expiration() }),
    });
  const ec2 = new EC2Client({ region: 'us-east-1', credentials });
  const all: Answers = { DescribeImagesCommand: { Images: [image] }, ...answers };
  ec2.send = (command: object) => Promise.resolve(all[command.constructor.name] ?? {});
  return ec2;
}

/** A session on the test cluster, and the specs that were synthesised for Terraform, which is never started. */
export function testSession(ec2: EC2Client): {
  readonly session: ClusterSession;
  readonly specs: readonly ClusterSpec[];
  readonly said: readonly string[];
} {
  const store = new MemoryObjects();
  const folder = mkdtempSync(join(tmpdir(), 'moult-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const managed = (type: string, id: string) => ({
    mode: 'managed',
    type,
    name: id,
    instances: [{ attributes: { id } }],
  });
  const resources = [
    managed('aws_vpc', description.vpcId),
    managed('aws_launch_template', description.launchTemplate.id),
    ...description.nodes.map(({ subnetId }) => managed('aws_subnet', subnetId)),
    ...description.nodes.map(({ volumeId }) => managed('aws_ebs_volume', volumeId)),
  ];
  const outputs = { cluster: { value: description } };
  store.objects.set('terraform/prod/consul', JSON.stringify({ version: 4, outputs, resources }));
  const specs: ClusterSpec[] = [];
  const said: string[] = [];
  const session = {
    config: { environment: 'prod', region: 'us-east-1', keyPair: 'operator' },
    release: {
      name: 'infra-v1',
      service: consulLoopback,
      image: { name: 'consul', version: 'v1' },
      userData: '',
      synthesise: (spec: ClusterSpec) => {
        specs.push(spec);
        throw new Error('Terraform is not started here');
      },
    },
    cloud: { kind: 'local', client: {}, env: {}, backend: [] },
    clients: { ...awsClients({ GetParametersByPathCommand: {} }), ec2, ec2Reads: ec2, s3: store.client() },
    stateBucket: 'moult-state',
    lifetime: { kind: 'lasting' },
    login: () => Promise.resolve({ kind: 'agent', socket: '/nowhere' }),
    findSourceAddress: () => Promise.reject(new Error('nobody is asked')),
    folder,
    say: (line: string) => void said.push(line),
    interrupts: {
      first: new AbortController().signal,
      second: new AbortController().signal,
      readStopRequest: () => 'none',
    },
    frontend: createTestFrontend(),
    holder: 'ada',
    hints: commandHints('infra-v1', 'plan', 'bin'),
    now: () => new Date(),
  } as unknown as ClusterSession;
  return { session, specs, said };
}
