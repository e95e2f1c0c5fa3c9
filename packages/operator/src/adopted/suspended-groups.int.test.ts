import { setTimeout as sleep } from 'node:timers/promises';
import {
  AutoScalingClient,
  CreateAutoScalingGroupCommand,
  DescribeAutoScalingGroupsCommand,
  SetInstanceHealthCommand,
} from '@aws-sdk/client-auto-scaling';
import { CreateLaunchTemplateCommand, CreateSubnetCommand, CreateVpcCommand } from '@aws-sdk/client-ec2';
import { newClients } from '@moult/aws';
import { type Clients, closeClients, ensureBucket } from '@moult/aws/internal';
import { LocalCloud } from '@moult/local-cloud';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';
import { findGroupBlockers } from './group-blockers.js';
import { resumeGroups, suspendGroups } from './suspended-groups.js';

let cloud: LocalCloud;
let clients: Clients;
let scaling: AutoScalingClient;
let account: Account;

beforeAll(async () => {
  cloud = await LocalCloud.start({ strict: true, seed: 5 });
  const { endpoint, region, credentials, baseImageId } = cloud;
  const client = { endpoint, region, credentials };
  clients = newClients(client);
  scaling = new AutoScalingClient(client);
  const stateBucket = 'moult-state';
  await ensureBucket(clients.s3, stateBucket);
  account = { clients, stateBucket, cloud: { client }, say: () => undefined } as unknown as Account;
  const CidrBlock = '10.162.0.0/24';
  const { Vpc } = await clients.ec2.send(new CreateVpcCommand({ CidrBlock }));
  const { Subnet } = await clients.ec2.send(new CreateSubnetCommand({ VpcId: Vpc?.VpcId, CidrBlock }));
  const LaunchTemplateData = { ImageId: baseImageId, InstanceType: 't3.small' } as const;
  await clients.ec2.send(new CreateLaunchTemplateCommand({ LaunchTemplateName: 'kv', LaunchTemplateData }));
  await scaling.send(
    new CreateAutoScalingGroupCommand({
      AutoScalingGroupName: 'kv',
      LaunchTemplate: { LaunchTemplateName: 'kv' },
      MinSize: 1,
      MaxSize: 1,
      VPCZoneIdentifier: Subnet?.SubnetId,
    }),
  );
});

afterAll(async () => {
  scaling.destroy();
  closeClients(clients);
  await cloud[Symbol.asyncDispose]();
});

async function inService(): Promise<readonly string[]> {
  const { AutoScalingGroups = [] } = await scaling.send(new DescribeAutoScalingGroupsCommand({}));
  const instances = AutoScalingGroups.flatMap(({ Instances = [] }) => Instances);
  return instances.flatMap(({ InstanceId = '', LifecycleState }) =>
    LifecycleState === 'InService' ? [InstanceId] : [],
  );
}

/** Long enough for several reconciliation passes of the local cloud's Auto Scaling (ms). */
const reactionMs = 2_000;

test('a node that is marked unhealthy survives until it is healthy again, and only a resumed group replaces it', async () => {
  await expect.poll(inService, { timeout: 120_000, interval: 500 }).toHaveLength(1);
  const [InstanceId] = await inService();
  const cluster = {
    name: 'kv',
    nodes: [{ name: 'kv-1', instance: InstanceId, group: 'kv' }],
  } as unknown as AdoptedCluster;
  const mark = async (HealthStatus: string): Promise<void> => {
    await scaling.send(new SetInstanceHealthCommand({ InstanceId, HealthStatus }));
    await sleep(reactionMs);
  };
  expect(await findGroupBlockers(account, cluster)).toEqual([]);
  await suspendGroups(account, cluster);
  await mark('Unhealthy');
  await expect(resumeGroups(account, cluster)).rejects.toMatchObject({ reasons: ['member-unhealthy'] });
  await mark('Healthy');
  await resumeGroups(account, cluster);
  expect(await inService()).toEqual([InstanceId]);
  await mark('Unhealthy');
  await expect
    .poll(inService, { timeout: 120_000, interval: 500 })
    .toEqual([expect.not.stringMatching(InstanceId ?? '')]);
});
