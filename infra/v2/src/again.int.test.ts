import { DescribeSecurityGroupRulesCommand, ModifySecurityGroupRulesCommand } from '@aws-sdk/client-ec2';
import { consulService } from '@moult/cli';
import { expectReasons, Laboratory, phrases, scripts } from '@moult/laboratory';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { noteTerraform } from './testing/noted-terraform.js';
import { takeOwnBlock } from './testing/own-block.js';
import { taint } from './testing/taint.js';

const { v1, v2 } = scripts.consul;

let lab: Laboratory;

beforeAll(async () => {
  await takeOwnBlock();
  lab = await Laboratory.open(consulService, 0);
  const end = await lab.type([v1, 'create']);
  expect(end.code, end.said).toBe(0);
});

afterAll(() => lab[Symbol.asyncDispose]());

/** The actions of Terraform's changes in the output of `plan --json`. */
function plannedActions({ data }: { readonly data: string }): readonly string[] {
  return (JSON.parse(data) as { terraform: { action: string }[] }).terraform.map(({ action }) => action);
}

test('a local cloud is found without its endpoint or credentials', async () => {
  const env = { AWS_ENDPOINT_URL: '', AWS_ACCESS_KEY_ID: '', AWS_SECRET_ACCESS_KEY: '' };
  const end = await lab.type([v1, 'status', '--cloud', 'local'], { env });
  // Concurrent test suites each run their own local cloud. If the command finds several, it refuses and asks the user to choose one.
  if (end.code === 0) expect(end.said).toContain('dev/consul, infra-v1');
  else expectReasons(end, ['several-local-clouds']);
});

// Safety rule: a Terraform change that would break a running cluster is refused. This test fails if apply-stack.ts or plan.ts stops calling
// `refuseForbidden`.
test('plan and create refuse a change that would break a running cluster, and change nothing', async () => {
  const key = 'terraform/dev/consul';
  const state = await lab.object(key);
  await lab.keep(key, taint(state, 'aws_subnet'));
  const calls = lab.changes();
  try {
    for (const command of ['plan', 'create']) {
      const end = await lab.type([v1, command]);
      expectReasons(end, ['destructive-change']);
      expect(end.said).toMatch(/replace aws_subnet\.\S+/);
      expect(end.code, end.said).toBe(4);
    }
    expect(lab.changes()).toEqual(calls);
  } finally {
    await lab.keep(key, state);
  }
});

test('a volume whose creation was interrupted is kept, as plan announces and create does', async () => {
  const key = 'terraform/dev/consul';
  const volumes = await lab.volumes();
  await lab.keep(key, taint(await lab.object(key), 'aws_ebs_volume'));
  const planned = await lab.type([v1, 'plan', '--json']);
  expect(planned.said).toMatch(/\baws_ebs_volume\.\S+/);
  expect(JSON.parse(planned.data)).toMatchObject({ terraform: null, roll: null });
  expect(planned.code, planned.said).toBe(2);
  const end = await lab.type([v1, 'create']);
  expect(end.said).toContain(phrases.noTerraformChanges);
  expect(end.code, end.said).toBe(0);
  expect(await lab.volumes()).toEqual(volumes);
});

test('a second create changes nothing, and reports that', async () => {
  const before = await lab.instances();
  const end = await lab.type([v1, 'create', '--json']);
  expect(end.said).toContain(phrases.noTerraformChanges);
  expect(JSON.parse(end.data)).toMatchObject({ took: null });
  expect(end.code).toBe(0);
  expect(await lab.instances()).toEqual(before);
});

test('an upgrade plan gives the order and reasons, changes nothing, and signals changes with its exit code', async () => {
  const before = await lab.instances();
  const end = await lab.type([v2, 'plan', '--json']);
  expect(end.code).toBe(2);
  expect(plannedActions(end)).toEqual(['update']);
  const planned = JSON.parse(end.data) as { roll: { moves: { place: string; canary: boolean }[] } };
  expect(planned.roll.moves.map(({ place, canary }) => [place, canary])).toEqual([
    ['follower', true],
    ['follower', false],
    ['leader', false],
  ]);
  expect(await lab.instances()).toEqual(before);
  const refused = await lab.type([v2, 'create']);
  expectReasons(refused, ['other-release']);
  expect(refused.said).toContain('infra-v1');
});

// Safety rule: `plan` must notice a manual change although it usually skips Terraform. This test fails if planned-changes.ts stops
// comparing the actual resources.
test('a plan starts Terraform only if something has changed, and then names the manual change', async () => {
  const terraform = await noteTerraform(lab.folder);
  const starts = async (command: 'plan' | 'status') => {
    const end = await lab.type([v2, command, '--json'], { env: terraform.env });
    return { ...end, terraform: (await terraform.runs()).map(({ work }) => work) };
  };
  const first = await starts('plan');
  expect(first.terraform).toContain('plan');
  const second = await starts('plan');
  expect(second.terraform).toEqual([]);
  expect(plannedActions(second)).toEqual(['update']);
  expect(second.code).toBe(2);
  expect((await starts('status')).terraform).toEqual([]);
  await widenSsh();
  const third = await starts('plan');
  expect(third.terraform).toContain('plan');
  expect(third.said).toMatch(/^ {2}update aws_vpc_security_group_ingress_rule\.\S*ssh/m);
  expect(plannedActions(third)).toEqual(['update', 'update']);
});

/** Opens SSH to more addresses than the stack allows, as a manual change. */
async function widenSsh(): Promise<void> {
  const { ec2Reads: ec2 } = lab.clients;
  const { securityGroupId: GroupId, cidr } = await lab.describe();
  const Filters = [{ Name: 'group-id', Values: [GroupId] }];
  const { SecurityGroupRules = [] } = await ec2.send(new DescribeSecurityGroupRulesCommand({ Filters }));
  const ssh = SecurityGroupRules.find(({ FromPort }) => FromPort === 22);
  const SecurityGroupRule = { IpProtocol: 'tcp', FromPort: 22, ToPort: 22, CidrIpv4: cidr };
  const changed = [{ SecurityGroupRuleId: ssh?.SecurityGroupRuleId, SecurityGroupRule }];
  await ec2.send(new ModifySecurityGroupRulesCommand({ GroupId, SecurityGroupRules: changed }));
}

test('destroy keeps the data and reports where, and the rest can be destroyed later', async () => {
  const volumes = await lab.volumes();
  expectReasons(await lab.type([v2, 'destroy']), ['confirmation-required']);
  const end = await lab.type([v2, 'destroy', '--yes']);
  expect(end.code).toBe(0);
  for (const id of Object.values(volumes)) expect(end.said).toContain(id);
  expect(await lab.volumes()).toEqual(volumes);
  await expect
    .poll(async () => Object.keys(await lab.census()).sort(), { timeout: 20_000 })
    .toEqual(['volume']);
  // Data volumes kept from a permanent cluster stay permanent: passing an expiry time now must neither delete them nor mark them as
  // temporary.
  const env = { MOULT_EXPIRES: '2027-01-01T00:00:00Z' };
  const again = await lab.type([v2, 'destroy', '--yes'], { env });
  expect(again.code, again.said).toBe(0);
  expect(await lab.volumes()).toEqual(volumes);
  const created = await lab.type([v2, 'create'], { env });
  expectReasons(created, ['setting-refused']);
  expect(created.said).toContain('--expires');
  expect(created.code).toBe(4);
  expect((await lab.type([v2, 'destroy', '--yes', '--delete-data'])).code).toBe(0);
  // EC2 reads are eventually consistent.
  await expect.poll(() => lab.census(), { timeout: 20_000 }).toEqual({});
});
