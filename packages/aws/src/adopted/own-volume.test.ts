import { expect, test } from 'vitest';
import { instanceAnswer, tagSet } from '../testing/answers.js';
import { fakeSshPool } from '../testing/fake-ssh-pool.js';
import { type Scripted, scriptedEc2 } from '../testing/scripted-ec2.js';
import { giveOwnVolume, moveData } from './own-volume.js';

const node = { instance: 'i-1', data: '/var/lib/etcd', volume: 'vol-1' };

test('an instance is told which data to move where, and reports its progress', async () => {
  const sessions = fakeSshPool({ 'i-1': { kind: 'again', because: 'its data is being copied' } });
  const still = () => Promise.resolve();
  expect(await moveData({ unit: 'etcd', sessions, still }, node)).toEqual({
    kind: 'again',
    because: 'its data is being copied',
  });
  expect(sessions.commands).toEqual([expect.stringMatching(/etcd.*\/var\/lib\/etcd.*vol-1/)]);
});

// Safety rule: an SSH login takes seconds, during which another runner may take over.
test('a runner that loses the lease during the SSH login runs no command', async () => {
  const sessions = fakeSshPool({ 'i-1': { kind: 'done' } });
  let isOpen = false;
  const opening = {
    drop: (instance: string) => sessions.drop(instance),
    open: async (instance: string) => {
      const session = await sessions.open(instance, 1);
      isOpen = true;
      return session;
    },
  };
  const still = () => (isOpen ? Promise.reject(new Error('another took over')) : Promise.resolve());
  expect(await moveData({ unit: 'etcd', sessions: opening, still }, node)).toMatchObject({
    because: 'another took over',
  });
  expect(sessions.commands).toEqual([]);
});

/** The mutating calls that add a data volume to an instance whose root volume is described by `disk`. */
async function callsFor(disk: string, CreateVolume: readonly Scripted[] = ['<volumeId>vol-1</volumeId>']) {
  const tags = tagSet({
    Name: 'root',
    Backup: 'daily',
    'aws:cloudformation:stack-name': 'kv',
    'moult:cluster': 'kv',
  });
  const root = `<volumeId>vol-root</volumeId><size>50</size><encrypted>true</encrypted><kmsKeyId>key-1</kmsKeyId>${disk}${tags}`;
  const attached = `<volumeId>vol-1</volumeId><availabilityZone>us-east-1a</availabilityZone><status>in-use</status>
<attachmentSet><item><instanceId>i-1</instanceId><device>/dev/sdf</device><status>attached</status></item></attachmentSet>`;
  const { ec2, calls } = scriptedEc2({
    DescribeInstances: [instanceAnswer()],
    DescribeVolumes: [root, attached].map((one) => `<volumeSet><item>${one}</item></volumeSet>`),
    CreateVolume,
    CreateTags: [''],
  });
  const own = { ...node, name: 'kv-1', zone: 'us-east-1a' };
  expect(await giveOwnVolume({ ec2, ec2Reads: ec2 }, own, new AbortController().signal)).toBe('vol-1');
  return calls
    .filter((call) => call.get('Action')?.startsWith('Create'))
    .map((call) => Object.fromEntries(call));
}

test.each([
  ['gp3', '6000', '500'],
  ['io2', '6000', undefined],
  // EC2 reports the IOPS of gp2, and refuses them in CreateVolume.
  ['gp2', undefined, undefined],
])(
  'the data volume has the type, speed, encryption and tags of a %s root',
  async (type, iops, throughput) => {
    const [call = {}] = await callsFor(
      `<volumeType>${type}</volumeType><iops>6000</iops><throughput>500</throughput>`,
    );
    expect(call).toMatchObject({ VolumeType: type, Size: '50', Encrypted: 'true', KmsKeyId: 'key-1' });
    expect([call['Iops'], call['Throughput']]).toEqual([iops, throughput]);
    const tags = Object.entries(call).flatMap(([key, value]) => (key.includes('.Tag.') ? [value] : []));
    expect(tags).toEqual(['Name', 'kv-1-data', 'Backup', 'daily']);
  },
);

test('a move that a released version began continues with its gp3 volume, which gets the tags', async () => {
  const answers = [{ code: 'IdempotentParameterMismatch' }, '<volumeId>vol-1</volumeId>'];
  const [first, second, third] = await callsFor('<volumeType>io2</volumeType><iops>6000</iops>', answers);
  expect(second).toMatchObject({ VolumeType: 'gp3', ClientToken: first?.['ClientToken'] });
  expect(third).toMatchObject({ Action: 'CreateTags', 'ResourceId.1': 'vol-1', 'Tag.1.Key': 'Backup' });
});
