import type { ObservationPorts, ObservedService } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import type { ObservedCluster } from '../engine/open-cluster.js';
import { account, testSession, description, instances } from '../../testing/test-session.js';
import { summaryLines } from './summary.js';
import { describeCluster } from './finish-creation.js';

const minute = 60_000;
const now = Date.now();

/** A fake observed cluster that needs no SSH sessions. */
function opened(service: Partial<ObservedService> = {}): ObservedCluster {
  const observer: ObservationPorts = {
    clock: { now: () => now, sleep: () => Promise.resolve() },
    eyes: {
      cloud: () =>
        Promise.resolve({
          instances: instances.map(({ InstanceId, ImageId, Placement }, at) => ({
            id: InstanceId,
            node: description.nodes[at]?.name ?? '',
            image: ImageId,
            templateVersion: 1,
            zone: Placement.AvailabilityZone,
            state: 'running' as const,
            deletesOnTermination: [],
          })),
          volumes: [],
          snapshots: [],
          credentialsEnd: 'never' as const,
        }),
      guests: () => Promise.resolve([]),
    },
    driver: {
      look: () => Promise.resolve({ members: [], guard: { kind: 'not-needed' }, unsafe: [], ...service }),
    },
  };
  return {
    observationPorts: observer,
    reach: {} as ObservedCluster['reach'],
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

test('status warns of expiring credentials, protected instances and settings that would be lost', async () => {
  const [first, ...others] = instances;
  const elastic = { PublicIp: '203.0.113.9', IpOwnerId: '123456789012' };
  const card = {
    NetworkInterfaceId: 'eni-1',
    Attachment: { DeviceIndex: 0 },
    PrivateIpAddress: '10.7.0.40',
    Association: elastic,
  };
  const Instances = [{ ...first, NetworkInterfaces: [card] }, ...others];
  const ec2 = account(
    {
      DescribeInstancesCommand: { Reservations: [{ Instances }] },
      DescribeInstanceAttributeCommand: { DisableApiStop: { Value: true } },
    },
    () => new Date(now + 30 * minute),
  );
  const { session } = testSession(ec2);
  const summary = await describeCluster(session, description, opened());
  const isProtected = (id: string, node: string): unknown =>
    expect.stringMatching(`^warning: ${id} of ${node} .*protected.* stopped or terminated: `);
  expect(summaryLines(summary).filter((line) => line.startsWith('warning'))).toEqual([
    expect.stringMatching(/^warning: .*credentials.* 30 min: /),
    isProtected('i-1', 'consul-1'),
    isProtected('i-2', 'consul-2'),
    isProtected('i-3', 'consul-3'),
    'warning: Once consul-1 is replaced, the Elastic IP address of i-1 changes: 203.0.113.9 → none. Associate it with the new machine afterwards.',
  ]);
});

test('status shows the roles that members report, and does not call unavailable data healthy', async () => {
  const voters = description.nodes.map(({ name }) => name);
  const members = voters.map((node, rank) => {
    const role = { name: rank === 1 ? 'coordinator' : 'worker', rank };
    const answer = {
      kind: 'answered',
      healthy: true,
      version: '1.0.0',
      voters,
      sentinel: 'unread',
      role,
    } as const;
    return { node, at: now, answer };
  });
  const findings = [{ name: 'lost', severity: 'unavailable', message: 'books are lost' }] as const;
  const { session } = testSession(account({}));
  const summary = await describeCluster(
    session,
    description,
    opened({ members, groups: [], data: { findings } }),
  );
  expect(summary.nodes.map(({ roleName }) => roleName)).toEqual(['worker', 'coordinator', 'worker']);
  const lines = summaryLines(summary);
  expect(lines[0]).toMatch(/: some data is unavailable; 3 of 3 members are up$/);
  expect(lines).toEqual(
    expect.arrayContaining([expect.stringMatching(/ coordinator$/), 'unavailable: books are lost']),
  );
});
