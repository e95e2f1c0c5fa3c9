import { expect, test } from 'vitest';
import { ApiError } from '../protocol/error.js';
import { settled } from '../testing/manual-clock.js';
import { paperCloud, type MotoAnswers } from '../testing/paper-cloud.js';

const list = { prefixListId: 'pl-00000001', prefixListName: 'office', version: '3', ownerId: '1' };
const groupWithList = {
  groupId: 'sg-00000001',
  groupName: 'default',
  vpcId: 'vpc-00000001',
  ipPermissions: {
    item: [{ ipProtocol: '-1', prefixListIds: { item: [{ prefixListId: list.prefixListId }] } }],
  },
};
const rules = 'GroupId=sg-00000001&IpPermissions.1.IpProtocol=-1';
const answers: MotoAnswers = {
  AuthorizeSecurityGroupIngress: () => ({}),
  AuthorizeSecurityGroupEgress: () => ({}),
  RevokeSecurityGroupIngress: () => ({}),
  RevokeSecurityGroupEgress: () => ({}),
  ModifySecurityGroupRules: () => ({}),
  DescribeManagedPrefixLists: () => ({ prefixListSet: { item: [list] } }),
  ModifyManagedPrefixList: () => ({}),
};

/** Creates a cloud with one instance whose firewall updates fail while `failing` is set. */
async function cloudWithFailingFirewall(more: MotoAnswers = {}) {
  const cloud = await paperCloud({}, { ...answers, ...more });
  const id = await cloud.launch();
  await settled();
  cloud.host.failing.add('setTraffic');
  return { ...cloud, instance: cloud.context.store.instances.get(id) };
}

test.each<[string, (of: { id: string; eni: string }) => string]>([
  ['AuthorizeSecurityGroupIngress', () => rules],
  ['AuthorizeSecurityGroupEgress', () => rules],
  ['RevokeSecurityGroupIngress', () => rules],
  ['RevokeSecurityGroupEgress', () => rules],
  [
    'ModifySecurityGroupRules',
    () =>
      'GroupId=sg-00000001&SecurityGroupRule.1.SecurityGroupRuleId=sgr-00000001&SecurityGroupRule.1.SecurityGroupRule.IpProtocol=-1',
  ],
  ['ModifyManagedPrefixList', () => 'PrefixListId=pl-00000001'],
  ['ModifyInstanceAttribute', ({ id }) => `InstanceId=${id}&GroupId.1=sg-00000001`],
  ['ModifyNetworkInterfaceAttribute', ({ eni }) => `NetworkInterfaceId=${eni}&SecurityGroupId.1=sg-00000001`],
])("%s does not report success while an instance's firewall cannot be updated", async (action, query) => {
  const { refusal, host, instance, context } = await cloudWithFailingFirewall();
  const asked = query({ id: instance?.id ?? '', eni: instance?.network.id ?? '' });
  expect(await refusal(action, asked)).toBe('InternalError');
  expect(context.work.failures.map(({ what }) => what)).toEqual(['put security groups in force']);
  host.failing.clear();
  expect(await refusal(action, asked)).toBe('');
});

test('a retry reports a duplicate rule only once the rule is enforced', async () => {
  const duplicate = () => {
    throw new ApiError('InvalidPermission.Duplicate', 'it is there already');
  };
  const { refusal, call, host } = await cloudWithFailingFirewall({
    AuthorizeSecurityGroupIngress: duplicate,
  });
  const again = () => refusal('AuthorizeSecurityGroupIngress', rules);
  expect(await again()).toBe('InternalError');
  await expect(call('AuthorizeSecurityGroupIngress', rules)).rejects.toThrow(
    'The change was recorded but is not enforced: the rules of 1 machines could not be enforced.',
  );
  host.failing.clear();
  expect(await again()).toBe('InvalidPermission.Duplicate');
});

test('an instance does not run before its rules and those of its peers are in force', async () => {
  const cloud = await paperCloud({}, answers);
  const release = cloud.host.hold('setTraffic');
  const id = await cloud.launch();
  await settled();
  const state = () => cloud.context.store.instances.get(id)?.state;
  expect(state()).toBe('pending');
  release();
  await settled();
  expect(state()).toBe('running');
});

test('an instance whose own rules cannot be enforced is terminated with the reason, and its peers keep running', async () => {
  const cloud = await paperCloud({}, answers);
  const first = await cloud.launch();
  await settled();
  const second = await cloud.launch();
  cloud.host.deaf.add(second);
  await settled();
  const { instances } = cloud.context.store;
  expect(instances.get(second)).toMatchObject({
    stateReason: { message: expect.stringContaining('could not be enforced') as unknown },
  });
  expect(instances.get(first)?.state).toBe('running');
  cloud.host.deaf.clear();
  cloud.host.deaf.add(first);
  const third = await cloud.launch();
  await settled();
  expect(instances.get(third)?.state).toBe('running');
});

test('an instance gets only the IPv4 blocks of a prefix list', async () => {
  const cloud = await paperCloud(
    {},
    {
      ...answers,
      DescribeSecurityGroups: () => ({ securityGroupInfo: { item: [groupWithList] } }),
      GetManagedPrefixListEntries: () => ({
        entrySet: { item: ['10.0.0.0/8', '2001:db8::/32', 'banana'].map((cidr) => ({ cidr })) },
      }),
    },
  );
  const id = await cloud.launch();
  await settled();
  expect(cloud.host.traffic.get(id)?.ingress.map(({ peer }) => peer)).toEqual(['10.0.0.0/8']);
});
