import { expect, test } from 'vitest';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { listeningAt, surveySchema } from './survey.js';
import { surveyInstances } from './survey-instances.js';

test.each([
  ['0100007F:094B', { host: '127.0.0.1', port: 2379 }],
  ['00000000:2134', { host: '0.0.0.0', port: 8500 }],
  ['0000000000000000FFFF00000500000A:094B', { host: '10.0.0.5', port: 2379 }],
  ['00000000000000000000000000000000:094B', { host: '::', port: 2379 }],
  ['00000000000000000000000001000000:094B', { host: '::1', port: 2379 }],
  ['nonsense', null],
])('%s of /proc/net/tcp is an address', (text, address) => {
  expect(listeningAt(text)).toEqual(address);
});

const server = {
  service: 'etcd',
  unit: 'etcd',
  state: 'enabled',
  data: '/var/lib/etcd',
  dataOn: 'vol-1 vol-2',
  logsOnRoot: 'no',
  device: '/dev/md0',
  mount: { at: '/var/lib/etcd', uuid: 'u', type: 'ext4', options: 'rw', fstab: '', unit: '' },
  listens: ['0100007F:094B', '?'],
  configuration: [],
  needed: [],
  own: [],
  changed: [],
};

test('an instance reports the volumes that hold its data, or that the data is on the root volume', () => {
  const read = (dataOn: string) =>
    surveySchema.parse({ arch: 'x86_64', servers: ['etcd'], server: { ...server, dataOn } }).server;
  expect(read('vol-1 vol-2')).toMatchObject({ volumes: ['vol-1', 'vol-2'], dataOnRoot: false });
  expect(read('root')).toMatchObject({ volumes: [], dataOnRoot: true });
  expect(read('')).toMatchObject({ volumes: [], dataOnRoot: false });
});

const instance = (id: string, name: string): string =>
  `<item><instanceId>${id}</instanceId><imageId>ami-1</imageId><instanceState><name>running</name></instanceState>
<placement><availabilityZone>us-east-1a</availabilityZone></placement><keyName>ops</keyName><instanceType>m6g.metal</instanceType><architecture>arm64</architecture>
<rootDeviceType>ebs</rootDeviceType><tagSet><item><key>Name</key><value>${name}</value></item></tagSet></item>`;

test('instances are sorted by name, include their user data, and exclude terminated ones', async () => {
  const items = instance('i-1', 'kv-10') + instance('i-2', 'kv-9');
  const userData = Buffer.from('#!/bin/sh').toString('base64');
  const { ec2, calls } = scriptedEc2({
    DescribeInstances: [
      `<reservationSet><item><instancesSet>${items}</instancesSet></item></reservationSet>`,
    ],
    DescribeInstanceAttribute: [`<userData><value>${userData}</value></userData>`, '<userData/>'],
  });
  const found = await surveyInstances(ec2, { by: 'tag', key: 'Role', value: 'etcd' });
  expect(found).toMatchObject([
    { id: 'i-2', keyPair: 'ops', instanceType: 'm6g.metal', architecture: 'arm64', rootIsLocal: false },
    { id: 'i-1' },
  ]);
  expect(found.map((one) => one.userData?.toString() ?? null)).toContain('#!/bin/sh');
  expect(found.map((one) => one.userData)).toContain(null);
  expect(calls[0]?.get('Filter.1.Name')).toBe('tag:Role');
  expect(calls[0]?.getAll('Filter.2.Value.1')).toEqual(['pending']);
});
