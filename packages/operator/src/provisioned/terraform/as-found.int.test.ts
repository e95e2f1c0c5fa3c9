import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  AuthorizeSecurityGroupIngressCommand,
  CreateLaunchTemplateVersionCommand,
  CreateTagsCommand,
  DescribeSecurityGroupRulesCommand,
  ModifySecurityGroupRulesCommand,
  ModifySubnetAttributeCommand,
} from '@aws-sdk/client-ec2';
import { TagRoleCommand } from '@aws-sdk/client-iam';
import { CreateBucketCommand } from '@aws-sdk/client-s3';
import { newClients } from '@moult/aws';
import { type Clients, closeClients } from '@moult/aws/internal';
import { synthesiseCluster } from '@moult/cluster-stack';
import type { ClusterSpec } from '@moult/cluster-stack/internal';
import { LocalCloud } from '@moult/local-cloud';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readStackState } from '../session/stack-state.js';
import { computeResourceDigest } from '../stack/resource-digest.js';
import { findTerraform } from './find-terraform.js';
import { Terraform } from './terraform.js';

const bucket = 'moult-state';

let cloud: LocalCloud;
let clients: Clients;
let folder: string;

beforeAll(async () => {
  cloud = await LocalCloud.start({ strict: true, seed: 1, baseImage: false });
  const { endpoint, region, credentials } = cloud;
  clients = newClients({ endpoint, region, credentials });
  folder = await mkdtemp(join(tmpdir(), 'moult-as-found-'));
  await clients.s3.send(new CreateBucketCommand({ Bucket: bucket }));
});

afterAll(async () => {
  closeClients(clients);
  await cloud[Symbol.asyncDispose]();
  await rm(folder, { recursive: true, force: true });
});

function stack(changes: Partial<ClusterSpec> = {}): Terraform {
  const spec: ClusterSpec = {
    environment: 'test-found',
    cluster: 'consul',
    release: 'infra-v1',
    region: cloud.region,
    zones: ['a', 'b', 'c'].map((zone) => `${cloud.region}${zone}`),
    cidr: '10.163.0.0/16',
    nodes: 3,
    instanceType: 't3.small',
    imageId: 'ami-0123456789abcdef0',
    keyPair: 'operator',
    operatorCidr: '10.163.0.1/32',
    dataVolumeGiB: 1,
    userData: '#!/bin/sh\n',
    lifetime: { kind: 'throwaway', expires: '2030-01-01T00:00:00Z' },
    stateBucket: bucket,
    ...changes,
  };
  const { signal } = new AbortController();
  const { binary, env } = findTerraform(process.env);
  return new Terraform({
    binary,
    folder: synthesiseCluster(spec, join(folder, 'cdktf.out')),
    log: join(folder, 'terraform.log'),
    env: { ...env, ...cloud.env },
    backend: ['use_path_style=true', 'skip_credentials_validation=true', 'skip_requesting_account_id=true'],
    onMessage: () => undefined,
    signals: { leave: signal, stop: signal },
  });
}

test("foreign settings on a stack's resources are kept, and reverted ones are listed with before and after", async () => {
  const terraform = stack();
  await terraform.init();
  await terraform.apply(await terraform.plan());
  const state = await readStackState(clients.s3, { bucket, key: 'terraform/test-found/consul' });
  const { ec2Reads: ec2, iam } = clients;

  const theirs = [{ Key: 'Snapshot', Value: 'daily' }];
  const tagged = [...(state?.ids ?? [])].filter((id) => /^(vpc|subnet|vol|sg|rtb|igw|lt)-/.test(id));
  expect(tagged.length).toBeGreaterThan(9);
  await ec2.send(new CreateTagsCommand({ Resources: tagged, Tags: theirs }));
  await iam.send(new TagRoleCommand({ RoleName: 'test-found-consul', Tags: theirs }));
  const SubnetId = tagged.find((id) => id.startsWith('subnet-'));
  await ec2.send(new ModifySubnetAttributeCommand({ SubnetId, MapPublicIpOnLaunch: { Value: false } }));
  const LaunchTemplateId = tagged.find((id) => id.startsWith('lt-'));
  const LaunchTemplateData = { EbsOptimized: true, InstanceInitiatedShutdownBehavior: 'terminate' } as const;
  const version = { LaunchTemplateId, SourceVersion: '1', LaunchTemplateData };
  await ec2.send(new CreateLaunchTemplateVersionCommand(version));
  const GroupId = tagged.find((id) => id.startsWith('sg-')) ?? '';
  const IpPermissions = [
    { IpProtocol: 'tcp', FromPort: 9100, ToPort: 9100, IpRanges: [{ CidrIp: '10.9.0.0/16' }] },
  ];
  await ec2.send(new AuthorizeSecurityGroupIngressCommand({ GroupId, IpPermissions }));
  expect((await terraform.plan()).changes).toEqual([]);

  const Filters = [{ Name: 'group-id', Values: [GroupId] }];
  const { SecurityGroupRules = [] } = await ec2.send(new DescribeSecurityGroupRulesCommand({ Filters }));
  const ssh = SecurityGroupRules.find(({ FromPort }) => FromPort === 22);
  const SecurityGroupRule = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22, CidrIpv4: '10.163.0.0/24' };
  const changed = [{ SecurityGroupRuleId: ssh?.SecurityGroupRuleId, SecurityGroupRule }];
  await ec2.send(new ModifySecurityGroupRulesCommand({ GroupId, SecurityGroupRules: changed }));
  const { changes } = await terraform.explained(await terraform.plan());
  expect(changes).toMatchObject([
    {
      action: 'update',
      differences: [{ attribute: 'cidr_ipv4', before: '10.163.0.0/24', after: '10.163.0.1/32' }],
    },
  ]);

  // Moult's ownership tags are still enforced, and a volume still grows on request.
  const grown = stack({ dataVolumeGiB: 2, volumeSizes: { 'consul-1': 3 } });
  await grown.init();
  const sizes = (await grown.explained(await grown.plan())).changes.filter(
    ({ type }) => type === 'aws_ebs_volume',
  );
  // The changes are sorted, because Terraform lists them in any order.
  const told = sizes
    .flatMap(({ differences = [] }) => differences)
    .map(({ before, after }) => `${before} to ${after}`);
  expect(told.sort()).toEqual(['1 to 2', '1 to 2', '1 to 3']);
});

/** The read requests since a time, each as its action and one ID or name. An association is listed under its route table. */
function readSince(since: Date): ReadonlySet<string> {
  const calls = cloud.calls({ since }).filter(({ service }) => service === 'ec2' || service === 'iam');
  const named = calls.flatMap(({ action, parameters }) =>
    Object.values(parameters)
      .filter((value) => /^(?!rtbassoc)[a-z]+-[0-9a-f]{8,}$|^test-found-/.test(value))
      .map((value) => `${action} ${value}`),
  );
  return new Set(named);
}

// Safety rule: `plan` starts Terraform only if this digest has changed, so it must cover everything that the provider reads.
test('the digest of a stack covers every request of the provider, and detects manual changes', async () => {
  const terraform = stack();
  await terraform.init();
  await terraform.apply(await terraform.plan());
  const state = await readStackState(clients.s3, { bucket, key: 'terraform/test-found/consul' });
  const digest = (): Promise<string | null> => computeResourceDigest(clients, state?.resources ?? []);

  const providerBegan = new Date();
  await terraform.plan();
  const byProvider = readSince(providerBegan);
  const digestBegan = new Date();
  const first = await digest();
  const byDigest = readSince(digestBegan);
  expect(byProvider.size).toBeGreaterThan(15);
  expect([...byProvider].filter((request) => !byDigest.has(request))).toEqual([]);
  expect(first).not.toBeNull();
  expect(await digest()).toBe(first);

  const { ec2Reads: ec2, iam } = clients;
  const idOf = (type: string): string =>
    [...(state?.ids ?? [])].find((id) => id.startsWith(`${type}-`)) ?? '';
  const Tags = [{ Key: 'Owner', Value: 'ada' }];
  const [LaunchTemplateId, GroupId] = [idOf('lt'), idOf('sg')];
  const byHand = [
    ...['vpc', 'subnet', 'vol', 'sg', 'rtb', 'igw'].map(
      (type) => () => ec2.send(new CreateTagsCommand({ Resources: [idOf(type)], Tags })),
    ),
    () => iam.send(new TagRoleCommand({ RoleName: 'test-found-consul', Tags })),
    () =>
      ec2.send(
        new CreateLaunchTemplateVersionCommand({
          LaunchTemplateId,
          SourceVersion: '1',
          LaunchTemplateData: { EbsOptimized: false },
        }),
      ),
    () =>
      ec2.send(
        new AuthorizeSecurityGroupIngressCommand({
          GroupId,
          IpPermissions: [
            { IpProtocol: 'tcp', FromPort: 9101, ToPort: 9101, IpRanges: [{ CidrIp: '10.9.0.0/16' }] },
          ],
        }),
      ),
  ];
  for (const change of byHand) {
    const before = await digest();
    await change();
    // Polls until the digest changes, because EC2 reads are eventually consistent.
    await expect.poll(digest, { timeout: 20_000 }).not.toBe(before);
    expect(await digest()).not.toBeNull();
  }
});
