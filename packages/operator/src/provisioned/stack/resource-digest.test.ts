import { expect, test } from 'vitest';
import { awsClients } from '../../testing/aws-clients.js';
import { computeResourceDigest } from './resource-digest.js';

const volume = {
  VolumeId: 'vol-1',
  Size: 8,
  Tags: [
    { Key: 'a', Value: '1' },
    { Key: 'b', Value: '2' },
  ],
};
const role = { RoleName: 'prod-consul', RoleLastUsed: { Region: 'eu-central-1' } };
const resources = [
  { type: 'aws_ebs_volume', attributes: { id: 'vol-1' } },
  { type: 'aws_iam_role', attributes: { id: 'prod-consul' } },
];
const answers = {
  DescribeVolumesCommand: { Volumes: [volume] },
  GetRoleCommand: { Role: role },
  ListRolePoliciesCommand: { PolicyNames: ['secrets'] },
  GetRolePolicyCommand: { PolicyDocument: '{}' },
  ListAttachedRolePoliciesCommand: { AttachedPolicies: [] },
};
const digest = (more: Parameters<typeof awsClients>[0] = {}) =>
  computeResourceDigest(awsClients({ ...answers, ...more }), resources);

test('the digest ignores the order of responses and the last use of a role', async () => {
  const first = await digest();
  expect(first).toMatch(/^[0-9a-f]{64}$/);
  const turned = { Tags: [...volume.Tags].reverse(), Size: 8, VolumeId: 'vol-1' };
  const used = { ...role, RoleLastUsed: { Region: 'us-east-1' } };
  expect(
    await digest({ DescribeVolumesCommand: { Volumes: [turned] }, GetRoleCommand: { Role: used } }),
  ).toBe(first);
});

// Safety rule: every manual change must alter the digest, or `plan` would skip Terraform and miss it.
test.each([
  ['a size', { DescribeVolumesCommand: { Volumes: [{ ...volume, Size: 9 }] } }],
  ['a tag', { DescribeVolumesCommand: { Volumes: [{ ...volume, Tags: volume.Tags.slice(1) }] } }],
  ['an inline policy', { GetRolePolicyCommand: { PolicyDocument: '{"Statement":[]}' } }],
  ['an attached policy', { ListAttachedRolePoliciesCommand: { AttachedPolicies: [{ PolicyName: 'x' }] } }],
])('%s that was changed by hand changes the digest', async (_, changed) => {
  expect(await digest(changed)).not.toBe(await digest());
  expect(await digest(changed)).not.toBeNull();
});

test('there is no digest if a response is truncated, or a resource type is unknown', async () => {
  expect(await digest({ ListAttachedRolePoliciesCommand: { IsTruncated: true } })).toBeNull();
  expect(await digest({ DescribeVolumesCommand: new Error('InvalidVolume.NotFound') })).toBeNull();
  const record = { type: 'aws_route53_record', attributes: { id: 'Z1_consul_A' } };
  expect(await computeResourceDigest(awsClients(answers), [...resources, record])).toBeNull();
});
