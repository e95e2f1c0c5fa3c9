import { EC2Client } from '@aws-sdk/client-ec2';
import { newClients } from '@moult/aws';
import type { Clients } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import type { StackState } from '../session/stack-state.js';
import type { ClusterSession } from '../session/cluster-session.js';
import { clearOrphans, findReclaimable } from './clear-orphans.js';

const tags = (more: Readonly<Record<string, string>> = {}) =>
  Object.entries({ 'moult:environment': 'prod', 'moult:cluster': 'consul', ...more }).map(([Key, Value]) => ({
    Key,
    Value,
  }));

const vpc = { VpcId: 'vpc-1', Tags: tags() };
const volume = { VolumeId: 'vol-1', Tags: tags({ 'moult:node': 'consul-1' }) };
const foreign = { VpcId: 'vpc-2', Tags: tags({ 'moult:cluster': 'etcd' }) };
const instance = { InstanceId: 'i-1', State: { Name: 'running' }, Tags: tags() };

/** A session of prod's Consul in an account with these resources, and logs of its changes and messages. */
function account(
  shown: Readonly<Record<string, object>>,
  roles: { readonly role: boolean; readonly profile: boolean } = { role: false, profile: false },
  /** The region that the IAM role's inline policy names. If omitted, the role has no policy. */
  region?: string,
): { readonly session: ClusterSession; readonly changed: string[]; readonly said: string[] } {
  const [changed, said]: [string[], string[]] = [[], []];
  const answer = (command: object): Promise<object> => {
    const name = command.constructor.name.replace(/Command$/, '');
    if (!/^(Describe|Get|List)/.test(name)) changed.push(name);
    return Promise.resolve(shown[name] ?? {});
  };
  const clients = newClients({ region: 'us-east-1' });
  const ec2Reads = new EC2Client({ region: 'us-east-1' });
  ec2Reads.send = answer;
  const Path = '/moult/prod/consul/';
  clients.iam.send = (command: object) => {
    const { name } = command.constructor;
    const gone = Object.assign(new Error(name), { name: 'NoSuchEntityException' });
    if (name === 'GetRoleCommand' && !roles.role) return Promise.reject(gone);
    if (name === 'GetInstanceProfileCommand' && !roles.profile) return Promise.reject(gone);
    if (name === 'ListRolesCommand' && roles.role)
      return listed({ Roles: [{ RoleName: 'prod-consul', Path }] });
    if (name === 'ListInstanceProfilesCommand' && roles.profile) {
      return listed({ InstanceProfiles: [{ InstanceProfileName: 'prod-consul', Path }] });
    }
    if (name === 'GetRolePolicyCommand') {
      if (region === undefined) return Promise.reject(gone);
      const policy = { Statement: [{ Resource: [`arn:aws:ssm:${region}:*:parameter/moult/prod/consul`] }] };
      return Promise.resolve({ PolicyDocument: encodeURIComponent(JSON.stringify(policy)) });
    }
    return answer(command);
  };
  const session = {
    clients: { ...clients, ec2Reads } satisfies Clients,
    config: { environment: 'prod' },
    release: { service: { name: 'consul' } },
    stateBucket: 'moult-state',
    say: (line: string) => said.push(line),
    interrupts: { second: new AbortController().signal },
  } as unknown as ClusterSession;
  return { session, changed, said };
}

const listed = (answer: object): Promise<object> => Promise.resolve(answer);

const state = (...known: (readonly [id: string, address: string])[]): StackState => ({
  description: null,
  lastKnown: null,
  taintedVolumes: [],
  ids: new Set(known.map(([id]) => id)),
  addresses: new Map(known),
  role: known.find(([, address]) => address.startsWith('aws_iam_role.'))?.[0] ?? null,
  profile: null,
  revision: '',
  resources: [],
});

// Safety rule: if Terraform's state was lost, the resources that it no longer lists are still in use, so none may be removed.
test('if an instance runs in a network that is not in the state, the state was lost, and nothing is removed', async () => {
  const { session, changed } = account({
    DescribeVpcs: { Vpcs: [vpc] },
    DescribeInstances: { Reservations: [{ Instances: [instance] }] },
  });
  const clearing = clearOrphans(session, null);
  await expect(clearing).rejects.toThrow(
    'restore an earlier version of s3://moult-state/terraform/prod/consul',
  );
  await expect(clearing).rejects.toMatchObject({ exitCode: 4 });
  expect(changed).toEqual([]);
});

test('leftovers of a killed run are removed, a volume is imported, and another cluster is untouched', async () => {
  const shown = { DescribeVpcs: { Vpcs: [vpc, foreign] }, DescribeVolumes: { Volumes: [volume] } };
  const { session, changed, said } = account(shown);
  expect(await clearOrphans(session, null)).toEqual({ volumes: { 'consul-1': 'vol-1' }, block: null });
  expect(changed).toEqual(['DeleteVpc']);
  expect(said).toEqual([
    'left over from a killed run: vpc vpc-1 is removed',
    'vol-1 of consul-1 exists and will be reused',
  ]);
});

test('searching for kept data changes nothing', async () => {
  const { session, changed } = account({ DescribeVpcs: { Vpcs: [vpc] } });
  expect((await findReclaimable(session, null)).remove).toMatchObject([{ id: 'vpc-1' }]);
  expect(changed).toEqual([]);
});

test.each<[string, { role: boolean; profile: boolean }, StackState | null, readonly string[]]>([
  [
    'role that is not in the state',
    { role: true, profile: true },
    null,
    ['DeleteInstanceProfile', 'DeleteRole'],
  ],
  [
    'profile that is not in the state, although its role is,',
    { role: true, profile: true },
    state(['prod-consul', 'aws_iam_role.machine']),
    ['DeleteInstanceProfile'],
  ],
])('a %s does not block a creation', async (_, roles, seen, changes) => {
  const { session, changed } = account({}, roles, 'us-east-1');
  await clearOrphans(session, seen);
  expect(changed).toEqual(changes);
});

// Safety rule: IAM is global, and instances of the same cluster name in another region read their secrets through their own role.
test('the role of the same cluster in another region is left alone', async () => {
  const { session, changed, said } = account({}, { role: true, profile: true }, 'eu-central-1');
  await clearOrphans(session, null);
  expect([changed, said]).toEqual([[], []]);
});

test('a role whose region is unknown is kept, and reported', async () => {
  const { session, changed, said } = account({}, { role: true, profile: true });
  await clearOrphans(session, null);
  expect(changed).toEqual([]);
  expect(said).toEqual([
    'role prod-consul is kept: the region of its cluster cannot be determined from its policy',
  ]);
});
