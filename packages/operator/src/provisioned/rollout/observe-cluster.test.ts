import { EC2Client } from '@aws-sdk/client-ec2';
import type { ObservationPorts } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { expect, test } from 'vitest';
import { observeCluster } from './observe-cluster.js';

const minute = 60_000;

/** An account whose instances have stop protection and Elastic IP addresses, and whose credentials expire in half an hour. */
function account(ids: readonly string[], now: number): { readonly ec2Reads: EC2Client } {
  const expiration = new Date(now + 30 * minute);
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test', expiration };
  const ec2Reads = new EC2Client({ region: 'us-east-1', credentials: () => Promise.resolve(credentials) });
  const Instances = ids.map((InstanceId, at) => ({
    InstanceId,
    Tags: [{ Key: 'moult:node', Value: `kv-${String(at + 1)}` }],
    NetworkInterfaces: [
      { Attachment: { DeviceIndex: 0 }, Association: { PublicIp: '203.0.113.9', IpOwnerId: '123456789012' } },
    ],
  }));
  const answers: Readonly<Record<string, object>> = {
    DescribeInstancesCommand: { Reservations: [{ Instances }] },
    DescribeInstanceAttributeCommand: {
      DisableApiStop: { Value: true },
      DisableApiTermination: { Value: false },
    },
  };
  ec2Reads.send = (command: object) => Promise.resolve(answers[command.constructor.name] ?? {});
  return { ec2Reads };
}

test('the observation before a rollout includes protection, settings that would be lost, and the expiry of the credentials', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const seen = await scenario.observe();
  const ports: ObservationPorts = {
    clock: { now: () => seen.at, sleep: () => Promise.resolve() },
    eyes: { cloud: () => Promise.resolve(seen.cloud), guests: () => Promise.resolve(seen.guests) },
    driver: { look: () => Promise.resolve(seen.service) },
  };
  const ids = seen.cloud.instances.map(({ id }) => id);
  const { cloud } = await observeCluster(account(ids, seen.at), ports, scenario.release('2'));
  expect(cloud.credentialsEnd).toBe(seen.at + 30 * minute);
  expect(cloud.instances).toHaveLength(3);
  for (const instance of cloud.instances) {
    expect(instance).toMatchObject({
      stopProtection: 'on',
      protection: 'off',
      losses: [{ what: 'the Elastic IP address', before: '203.0.113.9', after: 'none' }],
    });
  }
});
