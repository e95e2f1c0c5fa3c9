import { EC2Client } from '@aws-sdk/client-ec2';
import { IAMClient, type SimulatePrincipalPolicyCommandInput } from '@aws-sdk/client-iam';
import { ServiceQuotasClient } from '@aws-sdk/client-service-quotas';
import { expect, test } from 'vitest';
import { allows } from '../permissions/allows.js';
import { diskKeyPolicy } from '../permissions/image-policy.js';
import { operatorPolicy } from '../permissions/operator-policy.js';
import type { PolicyDocument } from '../permissions/policy-document.js';
import { findNewestBase } from './base-image.js';
import { listDeniedActions } from './denied-actions.js';
import { readDiskKey } from './disk-key.js';
import { listDeniedCalls } from './dry-runs.js';
import { readProcessorQuota, readVpcQuota } from './quotas.js';

const policy = operatorPolicy({
  account: '123456789012',
  region: 'eu-central-1',
  environment: 'prod',
  cluster: 'consul',
  stateBucket: 'moult-state',
  image: 'consul',
  keyPair: 'operator',
});

/** A client with scripted responses by command name. */
function answering<Client extends { send: unknown }>(
  client: Client,
  answers: Readonly<Record<string, (input: never) => object>>,
): Client {
  client.send = (command: { readonly input: never }) => {
    const answer = answers[command.constructor.name];
    if (answer === undefined) throw new Error(`nobody expected ${command.constructor.name}`);
    return Promise.resolve(command.input).then(answer);
  };
  return client;
}

/** A fake IAM simulator for a principal with one policy. It records the principals that were simulated. */
function simulating(current: PolicyDocument, asked: unknown[] = []): IAMClient {
  return answering(new IAMClient({ region: 'us-east-1' }), {
    GetRoleCommand: () => ({ Role: { Arn: 'arn:aws:iam::123456789012:role/teams/ops' } }),
    SimulatePrincipalPolicyCommand: (input: SimulatePrincipalPolicyCommandInput) => {
      asked.push(input.PolicySourceArn);
      if (input.ActionNames?.length !== 1)
        throw new Error('InvalidInput: the actions need different authorization information');
      const entries = (input.ContextEntries ?? []).map(
        ({ ContextKeyName = '', ContextKeyValues: [value = ''] = [] }): [string, string] => [
          ContextKeyName,
          value,
        ],
      );
      const context = Object.fromEntries(entries);
      return {
        EvaluationResults: input.ActionNames.map((action) => {
          const isAllowed = (input.ResourceArns ?? ['*']).every((resource) =>
            allows(current, { action, resource, context }),
          );
          return { EvalActionName: action, EvalDecision: isAllowed ? 'allowed' : 'implicitDeny' };
        }),
      };
    },
  });
}

const user = 'arn:aws:iam::123456789012:user/ada';

test('the operator policy is simulated one action per call, and its holder is denied nothing', async () => {
  expect(await listDeniedActions(simulating(policy), { arn: user, policy })).toEqual([]);
});

test('missing permissions are listed once each, sorted', async () => {
  const Statement = policy.Statement.filter(
    ({ Action }) => !Action.includes('iam:PassRole') && !Action.includes('ssm:PutParameter'),
  );
  const denied = await listDeniedActions(simulating({ ...policy, Statement }), { arn: user, policy });
  expect(denied).toContain('iam:PassRole');
  expect(denied).toContain('ssm:PutParameter');
  expect(denied).toEqual([...new Set(denied)].sort());
  expect(denied.filter((action) => action.startsWith('ec2:'))).toEqual([]);
});

test('a session is simulated as its role, whose path comes from IAM; the root user is not simulated', async () => {
  const asked: unknown[] = [];
  const session = 'arn:aws:sts::123456789012:assumed-role/ops/ada';
  await listDeniedActions(simulating(policy, asked), { arn: session, policy });
  expect(new Set(asked)).toEqual(new Set(['arn:aws:iam::123456789012:role/teams/ops']));
  const root = 'arn:aws:iam::123456789012:root';
  expect(await listDeniedActions(simulating({ ...policy, Statement: [] }), { arn: root, policy })).toEqual(
    [],
  );
});

test('quotas are compared with what runs: standard on-demand instances, and the account’s own VPCs', async () => {
  const quotas = answering(new ServiceQuotasClient({ region: 'us-east-1' }), {
    GetServiceQuotaCommand: () => ({ Quota: { QuotaName: 'a limit', Value: 32 } }),
  });
  const machine = (InstanceType: string, more: object = {}): object => ({
    InstanceType,
    CpuOptions: { CoreCount: 1, ThreadsPerCore: 2 },
    ...more,
  });
  const Instances = [
    machine('t3.small'),
    machine('im4gn.large'),
    ...['g5', 'inf2', 'trn1', 'dl1', 'hpc7g', 'mac2'].map((family) => machine(`${family}.xlarge`)),
  ];
  const spot = machine('c5.large', { InstanceLifecycle: 'spot' });
  const ec2 = answering(new EC2Client({ region: 'us-east-1' }), {
    DescribeInstancesCommand: () => ({ Reservations: [{ Instances: [...Instances, spot] }] }),
    DescribeVpcsCommand: () => ({
      Vpcs: [
        { VpcId: 'vpc-1', OwnerId: '123456789012' },
        { VpcId: 'vpc-2', OwnerId: '210987654321' },
      ],
    }),
  });
  expect(await readProcessorQuota(quotas, ec2)).toEqual({ name: 'a limit', limit: 32, used: 4 });
  expect(await readVpcQuota(quotas, ec2)).toEqual({ name: 'a limit', limit: 32, used: 2 });
  expect(await readVpcQuota(quotas, ec2, '123456789012')).toMatchObject({ used: 1 });
});

test('the base image is found as in a build: from Debian or Amazon, and deprecated only if there is no other', async () => {
  const image = (Name: string, CreationDate: string, DeprecationTime?: string): object => ({
    Name,
    CreationDate,
    DeprecationTime,
  });
  const old = [
    image('debian-11-a', '2023-01-01', '2025-01-01'),
    image('debian-11-b', '2024-01-01', '2025-06-01'),
  ];
  const now = new Date('2026-01-01');
  const seen = (Images: readonly object[]): EC2Client =>
    answering(new EC2Client({ region: 'us-east-1' }), {
      DescribeImagesCommand: ({ IncludeDeprecated, Owners }: Record<string, unknown>) => {
        expect(Owners).toEqual(['136693071363', 'amazon']);
        return { Images: IncludeDeprecated === true ? [...Images] : [] };
      },
    });
  expect(await findNewestBase(seen(old), 'debian-11-*', now)).toEqual({
    name: 'debian-11-b',
    deprecated: '2025-06-01',
  });
  const newer = image('debian-11-c', '2022-01-01', '2027-01-01');
  expect(await findNewestBase(seen([...old, newer]), 'debian-11-*', now)).toEqual({
    name: 'debian-11-c',
    deprecated: null,
  });
  expect(await findNewestBase(seen([]), 'debian-11-*', now)).toBeNull();
});

test('the default EBS key is either customer-managed or AWS-managed', async () => {
  const account = (KmsKeyId: string, EbsEncryptionByDefault: boolean): EC2Client =>
    answering(new EC2Client({ region: 'us-east-1' }), {
      GetEbsDefaultKmsKeyIdCommand: () => ({ KmsKeyId }),
      GetEbsEncryptionByDefaultCommand: () => ({ EbsEncryptionByDefault }),
    });
  const arn = 'arn:aws:kms:eu-central-1:123456789012:key/1';
  expect(await readDiskKey(account('alias/aws/ebs', true))).toBeNull();
  expect(await readDiskKey(account(arn, true))).toEqual({ arn, encrypts: 'all' });
  expect(await readDiskKey(account(arn, false))).toEqual({ arn, encrypts: 'asked' });
  // The operator policy has no KMS permissions.
  const lacking = await listDeniedActions(simulating(policy), { arn: user, policy: diskKeyPolicy(arn) });
  expect(lacking).toContain('kms:CreateGrant');
});

const dry = Object.assign(new Error('Request would have succeeded'), { name: 'DryRunOperation' });
const rule = 'User: ada is not authorized to perform: it with an explicit deny in a service control policy.';
const forbidden = Object.assign(new Error(`${rule} Encoded authorization failure message: g4o`), {
  name: 'UnauthorizedOperation',
});
const lacking = Object.assign(new Error('You are not authorized.'), { name: 'UnauthorizedOperation' });

/** The calls that EC2 denies in dry runs, and the number of requests. */
async function denied(
  answers: Readonly<Record<string, Error>>,
  from: { template: string; version: number; subnetId: string } | null = null,
): Promise<unknown> {
  const answer = (name: string) => (input: { readonly DryRun?: boolean }) => {
    if (input.DryRun !== true) throw new Error(`${name} would make something`);
    throw answers[name] ?? dry;
  };
  const ec2 = answering(new EC2Client({ region: 'us-east-1' }), {
    CreateVpcCommand: answer('CreateVpc'),
    CreateVolumeCommand: answer('CreateVolume'),
    RunInstancesCommand: answer('RunInstances'),
  });
  return listDeniedCalls(ec2, {
    environment: 'prod',
    cluster: 'consul',
    stack: from === null ? { vpcs: 1, zone: 'eu-central-1a' } : null,
    machine: { imageId: 'ami-1', instanceType: 't3.small', from },
  });
}

// Safety rule: without `DryRun` in every call, a preflight would create resources.
test('an organisation’s denial is detected in advance, and the check creates nothing', async () => {
  expect(await denied({})).toEqual([]);
  expect(await denied({ CreateVpc: forbidden, RunInstances: forbidden })).toEqual([
    { action: 'ec2:CreateVpc', because: rule },
    { action: 'ec2:RunInstances', because: rule, standIn: true },
  ]);
});

test('a launch that is allowed only in the cluster’s subnet counts as denied only once that subnet exists', async () => {
  expect(await denied({ RunInstances: lacking })).toEqual([]);
  expect(
    await denied({ RunInstances: lacking }, { template: 'lt-1', version: 1, subnetId: 'subnet-1' }),
  ).toEqual([{ action: 'ec2:RunInstances', because: 'You are not authorized.' }]);
});
