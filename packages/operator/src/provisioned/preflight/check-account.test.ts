import { expect, test } from 'vitest';
import type { ClusterSession } from '../session/cluster-session.js';
import { runPreflightChecks } from '../../commands/preflight/run.js';
import { type AwsAnswers, awsClients, named } from '../../testing/aws-clients.js';
import { account, testSession, description, instances } from '../../testing/test-session.js';
import { checkAccount } from './check-account.js';
import { accountCheckOf } from '../rollout/provisioned-cluster.js';

const own = [
  { Key: 'moult:environment', Value: 'prod' },
  { Key: 'moult:cluster', Value: 'consul' },
];
const foreign = ['1', '2', '3', '4'].map((id) => ({ VpcId: `vpc-${id}`, CidrBlock: `10.${id}.0.0/16` }));
const machine = { CpuOptions: { CoreCount: 1, ThreadsPerCore: 2 } };

/** An account whose quotas of five VPCs and six vCPUs are used up. Responses in `more` take precedence. */
function full(more: AwsAnswers = {}): AwsAnswers {
  return {
    GetCallerIdentityCommand: { Account: '123456789012', Arn: 'arn:aws:iam::123456789012:root' },
    GetServiceQuotaCommand: ({ QuotaCode }: { readonly QuotaCode: string }) =>
      QuotaCode === 'L-F678F1CE'
        ? { Quota: { QuotaName: 'VPCs per Region', Value: 5 } }
        : { Quota: { QuotaName: 'processors', Value: 8 } },
    DescribeVpcsCommand: { Vpcs: [...foreign, { VpcId: 'vpc-0a', CidrBlock: '10.7.0.0/16', Tags: own }] },
    DescribeInstancesCommand: {
      Reservations: [{ Instances: instances.map((one) => ({ ...one, ...machine })) }],
    },
    DescribeInstanceTypesCommand: {
      InstanceTypes: [{ InstanceType: 't3.small', VCpuInfo: { DefaultVCpus: 2 } }],
    },
    ...more,
  };
}

function check(session: ClusterSession, current: typeof description | null): Promise<void> {
  return checkAccount(accountCheckOf(session), current, session.say);
}

function onAws(answers: AwsAnswers): ClusterSession {
  const { session } = testSession(account({}));
  return {
    ...session,
    cloud: { ...session.cloud, kind: 'aws' },
    clients: { ...awsClients(answers), s3: session.clients.s3 },
  };
}

test('an interrupted create resumes even if its own VPC used up the quota', async () => {
  await expect(check(onAws(full()), null)).resolves.toBeUndefined();
  const five = [...foreign, { VpcId: 'vpc-5', CidrBlock: '10.5.0.0/16' }];
  await expect(check(onAws(full({ DescribeVpcsCommand: { Vpcs: five } })), null)).rejects.toThrow(
    'VPCs per Region: 5 of 5 used, 1 more needed',
  );
});

test('only the instances that a cluster still lacks count against the quota', async () => {
  await expect(check(onAws(full()), description)).resolves.toBeUndefined();
  const [first] = instances;
  const Instances = [
    { ...first, ...machine },
    { ...first, InstanceId: 'i-9', CpuOptions: { CoreCount: 3 } },
  ];
  const DescribeInstancesCommand = ({ Filters }: { readonly Filters: readonly unknown[] }): object => ({
    // In this fake account, only the first instance belongs to the cluster, so a search by tags finds only that one.
    Reservations: [{ Instances: Filters.length > 1 ? Instances.slice(0, 1) : Instances }],
  });
  await expect(check(onAws(full({ DescribeInstancesCommand })), description)).rejects.toThrow(
    'processors: 5 of 8 used, 4 more needed',
  );
});

test("preflight does not count an existing cluster's resources twice", async () => {
  const session = onAws(full());
  const findings = await runPreflightChecks(
    { ...session, environment: { HOME: session.folder } },
    session.clients,
  );
  expect(findings.filter(({ subject }) => /VPC|processors/.test(subject))).toEqual([
    { subject: 'processors', state: 'fine', says: '6 of 8 used, 2 more needed' },
  ]);
});

test('preflight checks the base image of the release, and reports which credentials are used', async () => {
  const asked: unknown[] = [];
  const DescribeImagesCommand = ({
    Filters,
  }: {
    readonly Filters: readonly { readonly Values: string[] }[];
  }) => {
    asked.push(Filters[0]?.Values[0]);
    return { Images: [] };
  };
  const session = onAws(full({ DescribeImagesCommand }));
  const said: string[] = [];
  const findings = await runPreflightChecks(
    {
      ...session,
      release: { ...session.release, baseImage: 'debian-11-amd64-*' },
      cloud: { ...session.cloud, notice: 'credentials: profile ops is used' },
      say: (line) => void said.push(line),
      environment: { HOME: session.folder },
    },
    session.clients,
  );
  expect(asked).toContain('debian-11-amd64-*');
  expect(findings.find(({ subject }) => subject === 'base image')?.says).toBe(
    'this account has no access to an image named debian-11-amd64-*, from which consul v1 is built',
  );
  expect(said).toContain('credentials: profile ops is used');
});

const rule = named('UnauthorizedOperation', 'an explicit deny in a service control policy; ');

// Safety rule: without this check, Terraform would fail midway and leave a VPC behind.
test("a create that the organisation's policy denies is refused before anything is created", async () => {
  const DescribeVpcsCommand = { Vpcs: [] };
  const dry = named('DryRunOperation', 'yes');
  const answers = { DescribeVpcsCommand, DescribeAvailabilityZonesCommand: {}, DescribeImagesCommand: {} };
  const asked = { CreateVpcCommand: dry, CreateVolumeCommand: rule };
  await expect(
    check(onAws(full({ ...answers, ...asked, DescribeInstancesCommand: {} })), null),
  ).rejects.toThrow('ec2:CreateVolume is denied: an explicit deny in a service control policy; ');
});

test('a customer managed EBS key is reported with the missing permissions', async () => {
  const arn = 'arn:aws:kms:us-east-1:123456789012:key/1';
  const session = onAws(
    full({
      GetCallerIdentityCommand: { Account: '123456789012', Arn: 'arn:aws:iam::123456789012:user/ada' },
      GetEbsDefaultKmsKeyIdCommand: { KmsKeyId: arn },
      GetEbsEncryptionByDefaultCommand: { EbsEncryptionByDefault: true },
      SimulatePrincipalPolicyCommand: ({ ActionNames }: { readonly ActionNames: readonly string[] }) => ({
        EvaluationResults: ActionNames.map((EvalActionName) => ({
          EvalActionName,
          EvalDecision: EvalActionName === 'kms:CreateGrant' ? 'implicitDeny' : 'allowed',
        })),
      }),
    }),
  );
  const said: string[] = [];
  await check({ ...session, say: (line) => void said.push(line) }, description);
  expect(said.find((line) => line.startsWith('! disk encryption'))).toBe(
    `! disk encryption: all new disks of this account use the customer managed key ${arn}, on which these actions may be denied: kms:CreateGrant; ` +
      'without them instances terminate right after launch; allow them in the key policy, or in an IAM policy of the operator',
  );
});

test('a caller that may not read the default EBS key is told which permissions instances need', async () => {
  const GetEbsDefaultKmsKeyIdCommand = named('UnauthorizedOperation', 'no');
  const said: string[] = [];
  const session = onAws(full({ GetEbsDefaultKmsKeyIdCommand, GetEbsEncryptionByDefaultCommand: {} }));
  await check({ ...session, say: (line) => void said.push(line) }, null);
  expect(said.find((line) => line.startsWith('! disk encryption'))).toMatch(
    /may not read the default key .*instances terminate right after launch without kms:CreateGrant, kms:Decrypt/,
  );
});

test('VPCs that other accounts share do not count against the quota', async () => {
  const Vpcs = [...foreign, { VpcId: 'vpc-5', CidrBlock: '10.5.0.0/16', OwnerId: '210987654321' }];
  await expect(check(onAws(full({ DescribeVpcsCommand: { Vpcs } })), null)).resolves.toBeUndefined();
});

test('a type with a quota of its own is not refused for the standard quota', async () => {
  const DescribeInstanceTypesCommand = {
    InstanceTypes: [{ InstanceType: 'inf2.xlarge', VCpuInfo: { DefaultVCpus: 4 } }],
  };
  const session = onAws(full({ DescribeInstanceTypesCommand }));
  const config = { ...session.config, instanceType: 'inf2.xlarge' };
  await expect(check({ ...session, config }, description)).resolves.toBeUndefined();
});

test('the first launch is tested in the named subnet, and its denial is only a warning', async () => {
  const launches: unknown[] = [];
  const image = { ImageId: 'ami-1', CreationDate: '2026', Tags: [{ Key: 'moult:status', Value: 'tested' }] };
  const session = onAws(
    full({
      DescribeAvailabilityZonesCommand: {},
      DescribeImagesCommand: { Images: [image] },
      CreateVolumeCommand: named('DryRunOperation', 'yes'),
      RunInstancesCommand: (input: unknown) => {
        launches.push(input);
        throw rule;
      },
    }),
  );
  const said: string[] = [];
  const config = { ...session.config, subnets: ['subnet-1', 'subnet-2', 'subnet-3'] };
  await check({ ...session, config, say: (line) => void said.push(line) }, null);
  expect(launches).toMatchObject([
    { NetworkInterfaces: [{ SubnetId: 'subnet-1', AssociatePublicIpAddress: false }] },
  ]);
  expect(said).toContainEqual(expect.stringMatching(/^! EC2 dry run: ec2:RunInstances is denied/));
});

test('an account that requires a tag accepts the dry runs of a definition that has it', async () => {
  const dryRun = (input: object) =>
    Promise.reject(
      named(
        JSON.stringify(input).includes('payments') ? 'DryRunOperation' : 'UnauthorizedOperation',
        'dry run',
      ),
    );
  const session = onAws(
    full({
      DescribeAvailabilityZonesCommand: {},
      DescribeImagesCommand: {},
      CreateVolumeCommand: dryRun,
      CreateVpcCommand: dryRun,
    }),
  );
  await expect(check(session, null)).rejects.toMatchObject({ reasons: ['account-not-ready'] });
  const release = { ...session.release, stack: { tags: { team: 'payments' } } };
  await expect(check({ ...session, release }, null)).resolves.toBeUndefined();
});

test("the checks that the operator's policy denies are reported at creation, and not at every upgrade", async () => {
  const session = onAws(
    full({
      GetCallerIdentityCommand: { Account: '123456789012', Arn: 'arn:aws:iam::123456789012:user/ada' },
      SimulatePrincipalPolicyCommand: named('AccessDenied', 'no'),
      GetServiceQuotaCommand: named('AccessDeniedException', 'no'),
      GetEbsDefaultKmsKeyIdCommand: named('UnauthorizedOperation', 'no'),
      GetEbsEncryptionByDefaultCommand: named('UnauthorizedOperation', 'no'),
    }),
  );
  const listWarnings = async (current: typeof description | null): Promise<readonly string[]> => {
    const said: string[] = [];
    await check({ ...session, say: (line) => void said.push(line) }, current);
    return said.filter((line) => /^! (permissions|disk encryption|quota)/.test(line));
  };
  expect(await listWarnings(null)).toHaveLength(3);
  expect(await listWarnings(description)).toEqual([]);
});
