// @module-tag programs
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClusterSpec, loadSynthesis } from '@moult/cluster-stack/internal';
import { expect, test } from 'vitest';
import { type AwsAnswers, awsClients, named } from '../../testing/aws-clients.js';
import { folderWith } from '../../testing/definitions.js';
import { fakeTerraform } from '../../testing/fake-terraform.js';
import { recordedSession } from '../../testing/recorded-session.js';
import { admitStep } from '../../testing/run-commands.js';
import { applyStack, planStack } from '../rollout/apply-stack.js';
import type { StackState } from '../session/stack-state.js';
import type { PlannedChange } from '../terraform/messages.js';
import { refuseExcessRules } from './refuse-excess-rules.js';
import type { Workspace } from './stack.js';

const list = 'pl-0123456789abcdef0';
const ingress = 'aws_vpc_security_group_ingress_rule';
const blocks = (count: number): string[] =>
  Array.from({ length: count }, (_, at) => `10.20.${String(at)}.0/24`);
const quotaOf = (Value: number): AwsAnswers => ({
  GetServiceQuotaCommand: ({ QuotaCode }: { readonly QuotaCode: string }) =>
    QuotaCode === 'L-0EA8095F' ? { Quota: { QuotaName: 'Rules per group', Value } } : {},
});
const listOf = (MaxEntries: number, AddressFamily = 'IPv4'): AwsAnswers => ({
  DescribeManagedPrefixListsCommand: { PrefixLists: [{ PrefixListId: list, MaxEntries, AddressFamily }] },
});

/** The real configuration of a cluster with five client ports. Its members have 7 inbound rules, and 5 more for each source. */
async function configure(from: readonly string[]) {
  const ports = [1, 2, 3, 4, 5].map((at) => ({ name: `api${String(at)}`, port: 8000 + at, protocol: 'tcp' }));
  const spec = {
    environment: 'prod',
    cluster: 'kv',
    release: 'kv',
    region: 'eu-central-1',
    zones: ['eu-central-1a', 'eu-central-1b', 'eu-central-1c'],
    cidr: '10.77.0.0/16',
    nodes: 3,
    instanceType: 't3.small',
    imageId: 'ami-0123456789abcdef0',
    keyPair: 'operator',
    operatorCidr: '203.0.113.7/32',
    dataVolumeGiB: 8,
    userData: '',
    lifetime: { kind: 'lasting' },
    stateBucket: 'moult-state',
    peerPorts: [{ name: 'raft', port: 7000, protocol: 'tcp' }],
    clients: { from, ports },
  } as ClusterSpec;
  const folder = (await loadSynthesis()).synthesiseCluster(spec, folderWith());
  const { resource } = JSON.parse(readFileSync(join(folder, 'cdk.tf.json'), 'utf8')) as {
    readonly resource: Readonly<Record<string, object>>;
  };
  const changes = Object.entries(resource).flatMap(([type, names]) =>
    Object.keys(names).map((name): PlannedChange => ({ address: `${type}.${name}`, type, action: 'create' })),
  );
  return { folder, changes, state: null };
}

/** Returns the warnings. */
async function check(plan: Parameters<typeof refuseExcessRules>[2], answers: AwsAnswers): Promise<string> {
  const said: string[] = [];
  const runner = { say: (line: string) => void said.push(line) };
  await refuseExcessRules({ cloud: { kind: 'aws' }, runner } as Workspace, awsClients(answers), plan);
  return said.join('\n');
}

const refusal = (count: number) => ({
  reasons: ['too-many-rules'],
  exitCode: 4,
  message: expect.stringContaining(`prod-kv would have ${String(count)} inbound rules`) as string,
});

test('a new cluster may have as many rules as the quota allows, and no more', async () => {
  const plan = await configure(blocks(11));
  expect(await check(plan, quotaOf(62))).toBe('');
  await expect(check(plan, quotaOf(61))).rejects.toMatchObject(refusal(62));
});

test('a prefix list counts as its maximum number of IPv4 entries in each rule', async () => {
  const plan = await configure([list]);
  expect(await check(plan, { ...quotaOf(60), ...listOf(10) })).toBe('');
  expect(await check(plan, { ...quotaOf(60), ...listOf(11, 'IPv6') })).toBe('');
  await expect(check(plan, { ...quotaOf(60), ...listOf(11) })).rejects.toMatchObject(refusal(62));
  expect(await check(plan, quotaOf(60))).toContain('each prefix list is counted as one');
});

test('a quota that cannot be read causes a warning above the default, and never a refusal', async () => {
  const timeout = { GetServiceQuotaCommand: named('ExpiredToken', 'no answer') };
  expect(await check(await configure(blocks(10)), timeout)).toBe('');
  expect(await check(await configure(blocks(11)), timeout)).toMatch(/62 inbound rules.* 60.*no answer/);
});

test('the rules in EC2 count too, unless the plan deletes them or they have another quota', async () => {
  const { folder, changes: all } = await configure(blocks(1));
  const added = all.filter(({ address }) => address.includes('102000'));
  const members = all.find(({ address }) => address.startsWith('aws_security_group.firewall'));
  const addresses = new Map([
    ['sg-members', members?.address ?? ''],
    ['sgr-0', `${ingress}.old`],
  ]);
  const SecurityGroupRules = [
    ...blocks(56).map((CidrIpv4, at) => ({
      SecurityGroupRuleId: `sgr-${String(at)}`,
      GroupId: 'sg-members',
      CidrIpv4,
    })),
    { GroupId: 'sg-members', CidrIpv6: '2001:db8::/32' },
    { GroupId: 'sg-members', IsEgress: true },
    { GroupId: 'sg-clients' },
  ];
  const answers = { ...quotaOf(60), DescribeSecurityGroupRulesCommand: { SecurityGroupRules } };
  const plan = { folder, state: { addresses } as unknown as StackState };
  const deletion = { address: `${ingress}.old`, type: ingress, action: 'delete' } as const;
  await expect(check({ ...plan, changes: added }, answers)).rejects.toMatchObject(refusal(61));
  expect(await check({ ...plan, changes: [...added, deletion] }, answers)).toBe('');
  expect(await check({ ...plan, changes: added }, quotaOf(60))).toContain('rules are not counted');
  // A group that is over its quota blocks no change that adds nothing to it.
  const elsewhere = all.filter(({ address }) => address.includes('egress_rule.firewall'));
  expect(await check({ ...plan, changes: elsewhere }, { ...answers, ...quotaOf(10) })).toBe('');
});

test.each([
  ['plan', planStack],
  ['apply', applyStack],
])('rules beyond the quota are refused before Terraform applies anything: %s', async (_, run) => {
  const recorded = recordedSession({ ...quotaOf(60), ...listOf(61) }).session;
  const { session, folder, commands } = fakeTerraform(
    { ...recorded, cloud: { ...recorded.cloud, kind: 'aws' } },
    { changes: [{ type: ingress, action: 'create' }] },
  );
  const resource = {
    aws_security_group: { members: { name: 'prod-kv' } },
    [ingress]: { example: { security_group_id: '${aws_security_group.members.id}', prefix_list_id: list } },
  };
  writeFileSync(join(folder, 'cdk.tf.json'), JSON.stringify({ resource }));
  await expect(run(admitStep(session))).rejects.toMatchObject(refusal(61));
  expect(commands()).not.toContain('apply');
});
