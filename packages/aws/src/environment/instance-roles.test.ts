import { IAMClient } from '@aws-sdk/client-iam';
import { expect, test } from 'vitest';
import { listInstanceRoles, removeInstanceProfile, removeInstanceRole } from './instance-roles.js';

/** An account with one instance profile that has these roles, or without a profile (null). It records the calls. */
function account(roles: readonly string[] | null): { readonly iam: IAMClient; readonly sent: string[] } {
  const sent: string[] = [];
  const send = (command: object): Promise<object> => {
    const name = command.constructor.name.replace(/Command$/, '');
    if (name.startsWith('Get')) {
      if (roles === null)
        return Promise.reject(Object.assign(new Error(), { name: 'NoSuchEntityException' }));
      return Promise.resolve({ InstanceProfile: { Roles: roles.map((RoleName) => ({ RoleName })) } });
    }
    sent.push(name);
    return Promise.resolve({});
  };
  return { iam: { send } as unknown as IAMClient, sent };
}

test.each<[string, readonly string[] | null, readonly string[]]>([
  ['complete', ['dev-consul'], ['RemoveRoleFromInstanceProfile', 'DeleteInstanceProfile']],
  ['without a role', [], ['DeleteInstanceProfile']],
  ['missing', null, []],
])('removing a profile that is %s makes no unnecessary call', async (_, roles, changes) => {
  const { iam, sent } = account(roles);
  await removeInstanceProfile(iam, 'dev-consul');
  expect(sent).toEqual(changes);
});

/** An account whose listings of roles and profiles omit the tags, as IAM's do. */
function listing(roles: readonly string[], profiles: readonly string[]): IAMClient {
  const expires = [{ Key: 'moult:expires', Value: '2026-01-01T00:00:00Z' }];
  const Path = '/moult/test-1/consul/';
  const answers: Readonly<Record<string, object>> = {
    ListRolesCommand: { Roles: roles.map((RoleName) => ({ RoleName, Path })) },
    ListInstanceProfilesCommand: {
      InstanceProfiles: profiles.map((InstanceProfileName) => ({ InstanceProfileName, Path })),
    },
    ListRoleTagsCommand: { Tags: expires },
    GetInstanceProfileCommand: { InstanceProfile: { Tags: expires } },
  };
  const iam = new IAMClient({ region: 'us-east-1' });
  // The SDK's paginators require an instance of the client class.
  iam.send = (command: object) => Promise.resolve(answers[command.constructor.name] ?? {});
  return iam;
}

test.each<[string, readonly string[], readonly string[]]>([
  ['both', ['test-1-consul'], ['test-1-consul']],
  ['a role without its profile', ['test-1-consul'], []],
  ['a profile without its role', [], ['test-1-consul']],
])('the expiry of %s is read, so that a sweep finds it', async (_, roles, profiles) => {
  expect(await listInstanceRoles(listing(roles, profiles))).toEqual([
    {
      name: 'test-1-consul',
      environment: 'test-1',
      cluster: 'consul',
      region: null,
      expires: '2026-01-01T00:00:00Z',
    },
  ]);
});

test.each([
  ['its path', '/moult/prod/consul/eu-west-1/', undefined, 'eu-west-1'],
  ['its policy', '/moult/prod/consul/', 'arn:aws:ssm:us-east-1:*:parameter/moult/prod/consul', 'us-east-1'],
  [
    'the policy of a sovereign cloud',
    '/moult/prod/consul/',
    'arn:aws-us-gov:ssm:us-gov-west-1:*:x',
    'us-gov-west-1',
  ],
  ['nothing', '/moult/prod/consul/', undefined, null],
])('a role’s region is read from %s', async (_, Path, Resource, region) => {
  const iam = new IAMClient({ region: 'us-east-1' });
  const answers: Readonly<Record<string, object>> = {
    ListRolesCommand: { Roles: [{ RoleName: 'prod-consul', Path }] },
    GetRolePolicyCommand: {
      PolicyDocument: encodeURIComponent(JSON.stringify({ Statement: [{ Resource }] })),
    },
  };
  iam.send = (command: object) => Promise.resolve(answers[command.constructor.name] ?? {});
  expect(await listInstanceRoles(iam)).toMatchObject([{ name: 'prod-consul', region }]);
});

test('policies that others have attached are detached before a role is deleted', async () => {
  const sent: string[] = [];
  const iam = new IAMClient({ region: 'us-east-1' });
  iam.send = (command: object) => {
    const name = command.constructor.name.replace(/Command$/, '');
    if (/^(Detach|Delete)/.test(name)) sent.push(name);
    return Promise.resolve(
      name === 'ListAttachedRolePolicies' ? { AttachedPolicies: [{ PolicyArn: 'arn:x' }] } : {},
    );
  };
  await removeInstanceRole(iam, 'prod-consul');
  expect(sent).toEqual(['DeleteInstanceProfile', 'DetachRolePolicy', 'DeleteRole']);
});

test('a missing role is not deleted', async () => {
  const { iam, sent } = account(null);
  await removeInstanceRole(iam, 'dev-consul');
  expect(sent).toEqual([]);
});

test.each([
  ['NoSuchEntityException', []],
  ['AccessDenied', ['role', 'profile']],
])('a listing survives %s for an entity that has just been deleted', async (name, expected) => {
  const listed = listing(['role'], ['profile']);
  const iam = new IAMClient({ region: 'us-east-1' });
  iam.send = (command: object) =>
    /^List(Roles|InstanceProfiles)Command$/.test(command.constructor.name)
      ? listed.send(command as never)
      : Promise.reject(Object.assign(new Error(), { name }));
  expect((await listInstanceRoles(iam)).map((one) => one.name)).toEqual(expected);
});
