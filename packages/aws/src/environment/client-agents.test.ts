import { expect, test } from 'vitest';
import { observeCloud } from '../observe/cloud.js';
import { instanceAnswer, testSite } from '../testing/answers.js';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { listClusterInstances } from './cluster-instances.js';
import { listForeignResourcesInVpc } from './foreign-resources.js';
import { listResources } from './resources.js';

const tags = { 'moult:environment': 'test', 'moult:cluster': 'consul', 'moult:node': 'app-1' };

/** An account whose only resource is an instance with the cluster's tags. */
const accountWith = (type: 'client' | 'server', more: Readonly<Record<string, string>> = {}) => {
  const instance = instanceAnswer({ tags: { ...tags, ...more, 'consul-type': type } });
  const card = `<networkInterfaceSet><item><networkInterfaceId>eni-1</networkInterfaceId>
    <attachment><instanceId>i-1</instanceId><deleteOnTermination>true</deleteOnTermination></attachment></item></networkInterfaceSet>`;
  const others = ['Volumes', 'Snapshots', 'LaunchTemplates', 'SecurityGroups', 'Subnets', 'RouteTables'];
  const empty = [...others, 'InternetGateways', 'Vpcs', 'KeyPairs'].map((name) => [`Describe${name}`, ['']]);
  return scriptedEc2({
    ...(Object.fromEntries(empty) as Record<string, string[]>),
    DescribeInstances: [instance],
    DescribeNetworkInterfaces: [card],
  }).ec2;
};

const ids = (found: readonly { readonly id: string }[]): readonly string[] => found.map(({ id }) => id);

// Safety rule: if an application's instance counted as a node, it would be replaced by an upgrade or terminated with the cluster.
test('an instance with a client agent is not a node, whatever its tags', async () => {
  const [member, application] = [accountWith('server'), accountWith('client')];
  expect(ids(await listClusterInstances(member, testSite))).toEqual(['i-1']);
  expect(ids(await listClusterInstances(application, testSite))).toEqual([]);
  expect(ids((await observeCloud(member, testSite, { volumes: [] })).instances)).toEqual(['i-1']);
  expect(ids((await observeCloud(application, testSite, { volumes: [] })).instances)).toEqual([]);
  expect(ids(await listResources(member, 'test'))).toEqual(['i-1']);
  expect(ids(await listResources(application, 'test'))).toEqual([]);
});

test('it keeps its cluster’s VPC in use, and is reported before that is destroyed', async () => {
  const owner = { ...testSite, own: new Set<string>() };
  expect(await listForeignResourcesInVpc(accountWith('server'), 'vpc-1', owner)).toEqual([]);
  expect(await listForeignResourcesInVpc(accountWith('client'), 'vpc-1', owner)).toEqual([
    'network interface eni-1 (of instance i-1)',
  ]);
});

test('a temporary one may be swept', async () => {
  const ec2 = accountWith('client', { 'moult:expires': '2026-01-01T00:00:00Z' });
  expect(ids(await listResources(ec2, 'test'))).toEqual(['i-1']);
});
