import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { removeObject } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { toExitCode } from '../../testing/to-exit-code.js';
import { stateLocation } from '../../provisioned/session/cluster-session.js';
import type { SavedPlan } from '../../provisioned/terraform/terraform.js';
import { type AwsAnswers, awsClients } from '../../testing/aws-clients.js';
import { saveLocalSnapshots } from '../../testing/local-snapshots.js';
import { account, testSession, instances } from '../../testing/test-session.js';
import { destroyStackResources } from './run.js';
import { destroy, admitStep } from '../../testing/run-commands.js';

const Tags = [
  { Key: 'moult:environment', Value: 'prod' },
  { Key: 'moult:cluster', Value: 'consul' },
];
const nothing = Object.fromEntries(
  ['Volumes', 'Snapshots', 'LaunchTemplates', 'RouteTables', 'InternetGateways', 'KeyPairs'].map((name) => [
    `Describe${name}Command`,
    {},
  ]),
);

function onAws(answers: AwsAnswers): ReturnType<typeof testSession> {
  const made = testSession(account({}));
  const clients = { ...awsClients(answers), s3: made.session.clients.s3 };
  return { ...made, session: { ...made.session, clients } };
}

/** An account whose VPC holds the cluster and `NetworkInterfaces`. */
function holding(NetworkInterfaces: readonly object[], more: AwsAnswers = {}): AwsAnswers {
  return {
    ...nothing,
    DescribeInstancesCommand: { Reservations: [{ Instances: instances.map((one) => ({ ...one, Tags })) }] },
    DescribeSubnetsCommand: { Subnets: [{ SubnetId: 'subnet-0a' }, { SubnetId: 'subnet-0b', Tags }] },
    DescribeSecurityGroupsCommand: {
      SecurityGroups: [
        { GroupId: 'sg-0', GroupName: 'default' },
        { GroupId: 'sg-0a', GroupName: 'consul', Tags },
      ],
    },
    DescribeVpcsCommand: { Vpcs: [{ VpcId: 'vpc-0a', Tags }] },
    ListRolesCommand: {},
    ListInstanceProfilesCommand: {},
    GetParametersByPathCommand: {},
    DescribeNetworkInterfacesCommand: { NetworkInterfaces },
    ...more,
  };
}

const own = { NetworkInterfaceId: 'eni-1', Attachment: { InstanceId: 'i-1', DeleteOnTermination: true } };
const refused = { deleteData: false, confirm: () => Promise.resolve(false) };

// Safety rule: without this check, the instances would already be terminated when Terraform fails to delete a subnet that is in use.
test('nothing is terminated while the VPC contains foreign resources, and each is named', async () => {
  const others = [
    { NetworkInterfaceId: 'eni-2', Description: 'VPC Endpoint Interface vpce-1' },
    { NetworkInterfaceId: 'eni-3', Attachment: { InstanceId: 'i-theirs', DeleteOnTermination: true } },
    { NetworkInterfaceId: 'eni-4', Attachment: { InstanceId: 'i-2', DeleteOnTermination: false } },
  ];
  const Subnets = [{ SubnetId: 'subnet-theirs' }];
  const { session } = onAws(holding([own, ...others], { DescribeSubnetsCommand: { Subnets } }));
  await expect(destroy(session, refused)).rejects.toThrow(
    'vpc-0a contains resources that do not belong to this cluster: network interface eni-2 (VPC Endpoint Interface vpce-1), ' +
      'network interface eni-3 (of instance i-theirs), network interface eni-4 (of instance i-2), subnet subnet-theirs.',
  );
});

test('in an existing VPC, destroy is refused while another resource uses a security group of the cluster', async () => {
  const { session } = onAws(
    holding([own, { NetworkInterfaceId: 'eni-2' }], {
      DescribeVpcsCommand: {},
      DescribeSecurityGroupsCommand: { SecurityGroups: [{ GroupId: 'sg-0a', GroupName: 'consul', Tags }] },
    }),
  );
  await expect(destroy(session, refused)).rejects.toMatchObject({
    reasons: ['security-group-in-use'],
    message:
      'network interface eni-2 uses a security group of this cluster (sg-0a). AWS cannot delete a security group that is in use: detach it first. Nothing was changed.',
  });
});

test('the cluster’s own resources do not block destroy', async () => {
  const { session } = onAws(holding([own, { NetworkInterfaceId: 'eni-5', TagSet: Tags }]));
  await expect(destroy(session, refused)).rejects.toMatchObject({ kind: 'declined' });
});

test.each([
  [false, true, 1],
  [true, false, 1],
  [true, true, 0],
])(
  'local snapshots are listed, and deleted only with the data (delete data: %s, confirmed: %s)',
  async (deleteData, yes, left) => {
    const empty = ['Instances', 'Subnets', 'SecurityGroups', 'Vpcs'].map(
      (name) => [`Describe${name}Command`, {}] as const,
    );
    const { session, said } = onAws(holding([], Object.fromEntries(empty)));
    await removeObject(session.clients.s3, stateLocation(session));
    saveLocalSnapshots(session.folder, ['a1-consul-1.snap'], new Date(0));
    const interrupts = { ...session.interrupts, until: (_: string, work: () => unknown) => work() };
    await toExitCode(
      session,
      destroy({ ...session, interrupts } as typeof session, {
        deleteData,
        confirm: () => Promise.resolve(yes),
      }),
    );
    expect(said.join('\n')).toContain('a1-consul-1.snap');
    expect(readdirSync(join(session.folder, 'snapshots'))).toHaveLength(left);
  },
);

// Safety rule: IAM refuses to delete a role that has a policy attached, so Terraform would fail after the instances are terminated.
test('foreign policies are detached from the role before Terraform removes it', async () => {
  const done: string[] = [];
  const { session } = onAws({
    DescribeInstancesCommand: {},
    ListAttachedRolePoliciesCommand: { AttachedPolicies: [{ PolicyArn: 'arn:audit' }] },
    DetachRolePolicyCommand: ({ PolicyArn }: { readonly PolicyArn: string }) => {
      done.push(`detach ${PolicyArn}`);
      return {};
    },
  });
  const plan = { changes: [], outputs: [] } as unknown as SavedPlan;
  const stack = {
    plan: () => Promise.resolve(plan),
    forget: () => Promise.resolve(),
    destroy: () => Promise.resolve(void done.push('destroy')),
  };
  const { signal } = new AbortController();
  const state = { addresses: new Map<string, string>(), role: 'prod-consul' };
  await destroyStackResources(
    { session: admitStep(session), signals: { leave: signal, stop: signal } },
    stack,
    {
      state,
      deleteData: true,
    },
  );
  expect(done).toEqual(['detach arn:audit', 'destroy']);
});

// Safety rule: a Terraform failure is detected while the instances still run.
test.each([
  [true, ['plan to destroy', 'look for machines', 'destroy']],
  [false, ['plan', 'look for machines', 'forget aws_ebs_volume.data', 'plan to destroy', 'destroy']],
])(
  'Terraform plans before any instance is terminated, and again only if data is kept (delete data: %s)',
  async (deleteData, order) => {
    const done: string[] = [];
    const { session } = onAws({
      DescribeInstancesCommand: () => {
        done.push('look for machines');
        return {};
      },
    });
    const stack = {
      plan: ({ destroy: toDestroy = false } = {}) => {
        done.push(toDestroy ? 'plan to destroy' : 'plan');
        return Promise.resolve({ file: done.at(-1) ?? '', changes: [], outputs: [] });
      },
      forget: (addresses: readonly string[]) => Promise.resolve(void done.push(`forget ${addresses.join()}`)),
      destroy: ({ file }: SavedPlan) => Promise.resolve(void done.push(file.replace('plan to ', ''))),
    };
    const { signal } = new AbortController();
    const state = { addresses: new Map([['vol-1', 'aws_ebs_volume.data']]), role: null };
    await destroyStackResources(
      { session: admitStep(session), signals: { leave: signal, stop: signal } },
      stack,
      {
        state,
        deleteData,
      },
    );
    expect([...new Set(done)]).toEqual(order);
  },
);
