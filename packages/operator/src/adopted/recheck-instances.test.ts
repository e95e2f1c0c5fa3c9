import { expect, test } from 'vitest';
import { adoptable } from '../testing/adopted-account.js';
import { instanceSurvey } from '../testing/surveys.js';
import { recheckInstances } from './recheck-instances.js';

const cluster = {
  name: 'kv',
  nodes: [
    {
      name: 'a',
      instance: 'i-1',
      zone: 'eu-central-1a',
      address: '10.0.0.5',
      volume: 'vol-data',
      data: '/srv/etcd/member',
      mount: { at: '/srv/etcd', uuid: 'u-1', type: 'ext4', options: 'defaults' },
      api: { scheme: 'http', host: '127.0.0.1', port: 2379 },
    },
  ],
} as const;

const said = (
  of: Parameters<typeof instanceSurvey>[0],
  at: Parameters<typeof recheckInstances>[0] = cluster,
) =>
  recheckInstances(at, [instanceSurvey(of)], Object.values(adoptable)).map(
    ({ node, says }) => `${node ?? ''}: ${says}`,
  );

test('a cluster that is unchanged since adoption has no blockers', () => {
  expect(said({ userData: Buffer.from('#!/bin/sh\nsystemctl start etcd\n') })).toEqual([]);
});

// Safety rule: user data runs on every new root volume, with the data disk attached.
test('user data that changed after adoption is checked again', () => {
  expect(said({ userData: Buffer.from('#!/bin/sh\nmkfs.ext4 -F /dev/sdf\n') })).toEqual([
    'a: user data formats a disk: "mkfs.ext4 -F /dev/sdf".',
  ]);
  expect(said({ userData: Buffer.from('#!/bin/sh\nrm -rf /srv/etcd/*\n') })).toHaveLength(1);
  expect(said({ userData: Buffer.from('#!/bin/sh\netcdctl member remove 1\n') })).toHaveLength(1);
});

// Safety rule: only the Auto Scaling groups in the record are suspended while a node reboots.
test('an Auto Scaling group that an instance joined after adoption is a blocker', () => {
  const tags = [{ Key: 'aws:autoscaling:groupName', Value: 'kv-a' }];
  const [first = ''] = said({ tags });
  expect(first).toContain('the instance joined the Auto Scaling group kv-a');
  expect(said({ tags }, { ...cluster, nodes: [{ ...cluster.nodes[0], group: 'kv-a' }] })).toEqual([]);
});

test('a terminated or stopped instance is a blocker', () => {
  expect(recheckInstances(cluster, [], [])).toMatchObject([
    { reason: 'instance-not-found', says: expect.stringContaining('i-1') as string },
  ]);
  expect(said({ state: 'stopped' })).toEqual(['kv-1 (i-1): the instance is stopped.']);
});
