import { allows } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import type { SessionOptions } from '../../provisioned/session/open-session.js';
import { runInAccount as buildProvisionedPolicy } from './run.js';

/** Runs the command without AWS credentials, and returns the policy and the messages. */
async function printed(
  account?: string,
  { part, config }: { part?: number; config?: object } = {},
): Promise<{ resources: readonly string[]; said: readonly string[] }> {
  const said: string[] = [];
  const credentials = (): Promise<never> => Promise.reject(new Error('there are none'));
  const parts = {
    config: { environment: 'prod', region: 'eu-central-1', keyPair: 'operator', cloud: 'aws', ...config },
    release: { service: { name: 'consul' }, image: { name: 'consul', version: 'v2' } },
    cloud: { kind: 'aws', client: { region: 'eu-central-1', credentials }, env: {}, backend: [] },
    say: (line: string) => void said.push(line),
  } as unknown as SessionOptions;
  const { Statement } = await buildProvisionedPolicy(parts, { part, account });
  return {
    resources: Statement.flatMap(({ Resource }) => Resource),
    said,
  };
}

test('a policy for a given account needs no credentials, and prints no notice', async () => {
  const { resources, said } = await printed('123456789012');
  expect(resources).toContain('arn:aws:iam::123456789012:role/moult/prod/consul/*');
  expect(resources).toContain('arn:aws:s3:::moult-state-123456789012-eu-central-1/terraform/prod/consul');
  expect(said).toEqual([]);
});

test('without credentials, the policy has a wildcard account, and a notice says so', async () => {
  const { resources, said } = await printed();
  expect(resources).toContain('arn:aws:iam::*:role/moult/prod/consul/*');
  expect(said.join()).toContain('Set it with --account');
});

test('an invalid account ID is refused', async () => {
  await expect(printed('prod')).rejects.toThrow('--account: prod is not an AWS account ID');
});

test('a policy that is too large for IAM is printed in parts only', async () => {
  const account = '123456789012';
  const config = {
    environment: 'e'.repeat(24),
    keyPair: 'k'.repeat(255),
    stateBucket: 's'.repeat(63),
    region: 'us-gov-west-1',
  };
  await expect(printed(account, { config })).rejects.toThrow(
    'Run this command with --part 1, then with --part 2, and attach all 2 policies.',
  );
  const first = await printed(account, { config, part: 1 });
  const second = await printed(account, { config, part: 2 });
  expect(first.resources[0]).toBe('*');
  expect(second.resources.at(-1)).toContain('consul-outputs');
  await expect(printed(account, { config, part: 3 })).rejects.toThrow('no part 3. Use --part 1 or --part 2.');
});

test('a policy that fits is its own first part', async () => {
  expect(await printed('123456789012', { part: 1 })).toEqual(await printed('123456789012'));
});

test('the policy of a named cluster names no resource of the default cluster', async () => {
  const { resources } = await printed('123456789012', { config: { cluster: 'orders' } });
  expect(resources).toContain('arn:aws:iam::123456789012:role/moult/prod/orders/*');
  expect(resources.filter((one) => one.includes('consul'))).toEqual([]);
});

test('a policy allows the tunnel through its Instance Connect Endpoint, and none with a bastion', async () => {
  const tunnels = async (via: string) =>
    (await printed('123456789012', { config: { via } })).resources.filter((one) => one.includes('connect'));
  expect(await tunnels('eice-0a')).toEqual([
    'arn:aws:ec2:eu-central-1:123456789012:instance-connect-endpoint/eice-0a',
  ]);
  expect(await tunnels('ops@bastion')).toEqual([]);
});

test('with backup.copyTo, the policy covers the copies of this cluster, and of no other', async () => {
  const places = new Map([
    ['prod', { backup: { copyTo: 'dr' } }],
    ['dr', { region: 'eu-west-1' }],
  ]);
  const options = {
    config: { environment: 'prod', region: 'eu-central-1', keyPair: 'operator' },
    release: { service: { name: 'consul' }, image: { name: 'consul', version: 'v2' } },
    places,
  } as unknown as SessionOptions;
  const parts = await Promise.all(
    [1, 2].map((part) => buildProvisionedPolicy(options, { part, account: '123456789012' })),
  );
  const policy = { Version: '2012-10-17', Statement: parts.flatMap(({ Statement }) => Statement) } as const;
  const listAllowed = (name: string): readonly boolean[] => {
    const tags = (key: string) => ({
      [`aws:${key}/moult:environment`]: name,
      [`aws:${key}/moult:cluster`]: 'consul',
    });
    const snapshot = 'arn:aws:ec2:eu-west-1::snapshot/snap-1';
    const requests = [
      ['ec2:CopySnapshot', 'arn:aws:ec2:eu-central-1::snapshot/snap-1', tags('ResourceTag')],
      ['ec2:CopySnapshot', snapshot, tags('RequestTag')],
      ['ec2:CreateVolume', snapshot, tags('ResourceTag')],
      ['ec2:DeleteSnapshot', snapshot, tags('ResourceTag')],
      [
        's3:PutObject',
        `arn:aws:s3:::moult-state-123456789012-eu-west-1/moult/${name}/consul/logins.json`,
        { 'aws:ResourceAccount': '123456789012' },
      ],
      [
        'ssm:PutParameter',
        `arn:aws:ssm:eu-west-1:123456789012:parameter/moult/${name}/consul-access-backups/key-1`,
        {},
      ],
    ] as const;
    return requests.map(([action, resource, context]) => allows(policy, { action, resource, context }));
  };
  expect(listAllowed('prod')).not.toContain(false);
  expect(listAllowed('dr')).not.toContain(true);
});

test("a definition's policy lets plan read the quota of security group rules", async () => {
  const options = {
    config: { environment: 'prod', region: 'eu-central-1', keyPair: 'operator' },
    release: { service: { name: 'postgres' }, image: { name: 'postgres', version: '1' }, stack: {} },
  } as unknown as SessionOptions;
  const policy = await buildProvisionedPolicy(options, { account: '123456789012' });
  for (const action of ['ec2:DescribeManagedPrefixLists', 'servicequotas:GetServiceQuota'])
    expect(allows(policy, { action, resource: '*' })).toBe(true);
});
