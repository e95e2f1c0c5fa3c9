import {
  AutoScalingClient,
  CreateAutoScalingGroupCommand,
  CreateLaunchConfigurationCommand,
  DescribeAutoScalingGroupsCommand,
  SuspendProcessesCommand,
} from '@aws-sdk/client-auto-scaling';
import { type Clients, closeClients, ensureBucket, newClients } from '@moult/aws';
import { LocalCloud } from '@moult/local-cloud';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Account } from './cluster/account.js';
import { suspendGroups, areAllNodesBack, resumeGroups, withGroupsSuspended } from './suspended-groups.js';
import type { AdoptedCluster } from './cluster/record.js';

let cloud: LocalCloud;
let clients: Clients;
let scaling: AutoScalingClient;
let account: Account;
const said: string[] = [];
const cluster = { name: 'kv', nodes: [{ group: 'kv-1' }] } as unknown as AdoptedCluster;

beforeAll(async () => {
  cloud = await LocalCloud.start({ seed: 5, baseImage: 'at-launch' });
  const { endpoint, region, credentials, baseImageId } = cloud;
  const client = { endpoint, region, credentials };
  clients = newClients(client);
  scaling = new AutoScalingClient(client);
  const stateBucket = 'moult-state';
  await ensureBucket(clients.s3, stateBucket);
  account = {
    clients,
    stateBucket,
    cloud: { kind: 'local', client, env: {}, backend: [] },
    say: (line: string) => said.push(line),
  } as unknown as Account;
  const launch = { LaunchConfigurationName: 'kv', ImageId: baseImageId, InstanceType: 't3.small' };
  await scaling.send(new CreateLaunchConfigurationCommand(launch));
  await scaling.send(
    new CreateAutoScalingGroupCommand({
      AutoScalingGroupName: 'kv-1',
      LaunchConfigurationName: 'kv',
      MinSize: 1,
      MaxSize: 1,
      DesiredCapacity: 1,
      AvailabilityZones: [`${region}a`],
    }),
  );
});

afterAll(async () => {
  scaling.destroy();
  closeClients(clients);
  await cloud[Symbol.asyncDispose]();
});

async function suspended(): Promise<readonly string[]> {
  const { AutoScalingGroups = [] } = await scaling.send(new DescribeAutoScalingGroupsCommand({}));
  return (AutoScalingGroups[0]?.SuspendedProcesses ?? []).map(({ ProcessName = '' }) => ProcessName).sort();
}

// Safety rule: a group that was not held off would replace a node whose machine reboots, from the old image.
test('what would replace a node is held off, and goes on after a command that was killed, but for what its owner holds off', async () => {
  const own = { AutoScalingGroupName: 'kv-1', ScalingProcesses: ['AZRebalance', 'AlarmNotification'] };
  await scaling.send(new SuspendProcessesCommand(own));
  await suspendGroups(account, cluster);
  const all = [
    'AZRebalance',
    'AlarmNotification',
    'HealthCheck',
    'InstanceRefresh',
    'ReplaceUnhealthy',
    'Terminate',
  ];
  expect(await suspended()).toEqual(all);
  // The next command after a kill holds nothing new off, and knows what was.
  await suspendGroups(account, cluster);
  await resumeGroups(account, cluster);
  expect(await suspended()).toEqual(['AZRebalance', 'AlarmNotification']);
  expect(said).toEqual([
    expect.stringMatching(/kv-1.*HealthCheck, InstanceRefresh, ReplaceUnhealthy, Terminate/),
    expect.stringContaining('kv-1'),
  ]);
  await resumeGroups(account, cluster);
  expect(said).toHaveLength(2);
});

// Safety rule: a node that an aborted run has left out would be terminated by its group, and its data volume may go with it.
test('a group goes on once nobody is out, and not before', async () => {
  const seen: (readonly string[])[] = [];
  const run = (left: readonly string[]) =>
    withGroupsSuspended(account, cluster, {
      work: async () => {
        seen.push(await suspended());
        return { kind: 'finished', outcome: 'aborted', left } as const;
      },
      isOver: (end) => areAllNodesBack(end, () => Promise.resolve(healthy)),
    });
  let healthy = true;
  await run(['kv-1']);
  expect(seen[0]).toContain('ReplaceUnhealthy');
  expect(await suspended()).toContain('ReplaceUnhealthy');
  // Whom an earlier run has left out, this one does not know.
  healthy = false;
  await run([]);
  expect(await suspended()).toContain('ReplaceUnhealthy');
  healthy = true;
  await run([]);
  expect(await suspended()).toEqual(['AZRebalance', 'AlarmNotification']);
});
