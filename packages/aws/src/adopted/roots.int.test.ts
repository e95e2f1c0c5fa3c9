import { CreateBucketCommand } from '@aws-sdk/client-s3';
import {
  CreateImageCommand,
  DescribeImagesCommand,
  DescribeReplaceRootVolumeTasksCommand,
  DescribeSnapshotsCommand,
  RunInstancesCommand,
} from '@aws-sdk/client-ec2';
import { LocalCloud } from '@moult/local-cloud';
import { rootsConformance, type RootsSubject } from '@moult/rolling-upgrade/conformance';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Clients, closeClients, newClients } from '../calls/clients.js';
import { S3Pins } from '../s3/pins.js';
import { newLoginKey } from '../ssh/key-pair.js';
import { makeSite } from '../testing/network.js';
import { poll } from '../wait/poll.js';
import { RootSshPool } from './root-ssh-pool.js';
import { Ec2Roots } from './roots.js';

const bucket = 'moult-state';
const login = newLoginKey('operator');

let cloud: LocalCloud;
let clients: Clients;
let sshPool: RootSshPool;
let subject: RootsSubject;

beforeAll(async () => {
  cloud = await LocalCloud.start({ strict: true, seed: 3 });
  const { endpoint, region, credentials, baseImageId } = cloud;
  clients = newClients({ endpoint, region, credentials });
  const { ec2, ec2Reads, s3 } = clients;
  await s3.send(new CreateBucketCommand({ Bucket: bucket }));
  const place = { image: baseImageId, cidr: '10.141.1.0/24', publicKey: login.publicKey };
  const { node, template } = await makeSite(ec2, place);
  const { Instances = [] } = await ec2.send(
    new RunInstancesCommand({
      LaunchTemplate: { LaunchTemplateId: template.id },
      SubnetId: node.subnetId,
      MinCount: 1,
      MaxCount: 1,
    }),
  );
  const instance = Instances[0]?.InstanceId ?? '';
  sshPool = new RootSshPool({
    ec2Reads,
    pins: new S3Pins(s3, { bucket, prefix: 'pins/' }),
    login: { user: 'admin', auth: { kind: 'key', privateKey: login.privateKey } },
    hostOf: ({ privateAddress }) => privateAddress,
  });
  const site = {
    name: 'demo',
    unit: 'demo',
    nodes: [
      {
        name: 'demo-1',
        instance,
        zone: node.zone,
        address: node.serviceAddress,
        volume: node.volumeId,
        data: '/data',
        mount: { at: '/data', uuid: 'none', type: 'ext4', options: 'defaults' },
      },
    ],
  };
  const roots = new Ec2Roots({ ec2, ec2Reads, site, now: () => Date.now() }, { keepSnapshotsMs: 60_000 });
  /** Runs a command on the system of the instance's current root volume, and returns its output. */
  const told = (command: string): Promise<string> =>
    poll(
      async () => {
        const { attached } = await roots.look({
          instances: [instance],
          volumes: [],
          snapshots: [],
          tasks: [],
        });
        const session = await sshPool.open(instance, 5_000, attached[0]?.volume ?? '');
        const { ended, stdout } = await session
          .exec(command, { deadlineMs: 5_000 })
          .catch((error: unknown) => {
            sshPool.drop(instance);
            throw error;
          });
        return ended.kind === 'exited'
          ? { kind: 'done', value: stdout }
          : { kind: 'not-yet', because: ended.kind };
      },
      { what: 'an answer', everyMs: 500, deadlineMs: 120_000 },
    );
  await told('true');
  const { ImageId: image = '' } = await ec2.send(
    new CreateImageCommand({ InstanceId: instance, Name: 'next' }),
  );
  await poll(
    async () => {
      const { Images = [] } = await ec2.send(new DescribeImagesCommand({ ImageIds: [image] }));
      return Images[0]?.State === 'available'
        ? { kind: 'done', value: image }
        : { kind: 'not-yet', because: 'it is pending' };
    },
    { what: 'the image', everyMs: 500, deadlineMs: 120_000 },
  );
  /** Waits until no replacement is under way and no snapshot is being taken. */
  const settled = (deadlineMs: number): Promise<void> =>
    poll(
      async () => {
        await sleep(1_000);
        const [{ ReplaceRootVolumeTasks = [] }, { Snapshots = [] }] = await Promise.all([
          ec2.send(new DescribeReplaceRootVolumeTasksCommand({})),
          ec2.send(new DescribeSnapshotsCommand({ OwnerIds: ['self'] })),
        ]);
        const states = [
          ...ReplaceRootVolumeTasks.map(({ TaskState }) => TaskState),
          ...Snapshots.map(({ State }) => State),
        ];
        return states.every((state) => state === 'succeeded' || state === 'completed')
          ? { kind: 'done', value: undefined }
          : { kind: 'not-yet', because: states.join() };
      },
      { what: 'what was begun', everyMs: 500, deadlineMs },
    );
  subject = {
    roots,
    instance,
    image,
    write: async (name) => {
      await told(`sudo -n touch /var/${name}; sync`);
    },
    has: async (name) => (await told(`ls /var/${name} 2>/dev/null; true`)) !== '',
    wait: settled,
    now: () => Date.now(),
    settleMs: 300_000,
  };
});

afterAll(async () => {
  await sshPool[Symbol.asyncDispose]();
  closeClients(clients);
  await cloud[Symbol.asyncDispose]();
});

for (const row of rootsConformance)
  test(`on machines, ${row.name}`, async () => expect(await row.check(subject)).toEqual([]));
