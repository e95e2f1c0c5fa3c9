import { expect, test } from 'vitest';
import type { ClusterSite, NodeSite } from '../ec2/cluster.js';
import { tagSet, testSite } from '../testing/answers.js';
import { scriptedEc2 } from '../testing/scripted-ec2.js';
import { holdAddresses, judgeAddresses } from './held-addresses.js';
import type { AddressUse } from './subnets.js';

const site: ClusterSite = {
  ...testSite,
  securityGroupId: 'sg-1',
  network: { publicAddresses: 'no', holders: { 'us-east-1a': 'eni-holder' } },
};
const ours = { 'moult:environment': 'test', 'moult:cluster': 'consul' };

/** A subnet in which one interface has the service address of the node. */
const withHolder = (tags: Readonly<Record<string, string>>) =>
  `<networkInterfaceSet><item><networkInterfaceId>eni-9</networkInterfaceId><subnetId>subnet-1</subnetId>
  <attachment><instanceId>i-9</instanceId></attachment>
  <privateIpAddressesSet><item><privateIpAddress>10.0.0.16</privateIpAddress></item></privateIpAddressesSet>${tagSet(tags)}
  </item></networkInterfaceSet>`;

const over = (answer: string) =>
  scriptedEc2({ DescribeNetworkInterfaces: [answer], AssignPrivateIpAddresses: [''] });

test('a free address is held, without reassignment', async () => {
  const { ec2, calls } = over('<networkInterfaceSet/>');
  expect(await holdAddresses(ec2, site)).toEqual([]);
  const sent = Object.fromEntries(calls[1] ?? []);
  expect(sent).toMatchObject({ NetworkInterfaceId: 'eni-holder', 'PrivateIpAddress.1': '10.0.0.16' });
  expect(sent).not.toHaveProperty('AllowReassignment');
});

test('an address on one of the cluster’s instances stays there', async () => {
  const { ec2, changes } = over(withHolder(ours));
  expect(await holdAddresses(ec2, site)).toEqual([]);
  expect(changes()).toEqual([]);
});

// Safety rule: Moult checks an interface's tags before moving an address from it, or an unrelated instance would lose its address.
test('an address on a foreign interface is left there, and the interface is named', async () => {
  const { ec2, changes } = over(withHolder({ Name: 'theirs' }));
  expect(await holdAddresses(ec2, site)).toEqual([
    { node: 'consul-1', address: '10.0.0.16', by: 'network interface eni-9 (of instance i-9)' },
  ]);
  expect(changes()).toEqual([]);
});

const nodeIn = (zone: string, name: string, serviceAddress: string): NodeSite => ({
  name,
  zone,
  subnetId: `subnet-${zone}`,
  volumeId: `vol-${name}`,
  serviceAddress,
});

/** Three nodes, the last two in one zone. */
const three: ClusterSite = {
  ...site,
  nodes: [
    nodeIn('a', 'consul-1', '10.0.0.16'),
    nodeIn('b', 'consul-2', '10.0.1.16'),
    nodeIn('b', 'consul-3', '10.0.1.17'),
  ],
  network: { publicAddresses: 'no', holders: { a: 'eni-a', b: 'eni-b' } },
};

/** An address in use, by default on one of the cluster's interfaces. */
const use = (address: string, subnet: string, more: Partial<AddressUse> = {}): AddressUse => ({
  address,
  subnet,
  interface: 'eni-9',
  says: 'network interface eni-9',
  environment: 'test',
  cluster: 'consul',
  ...more,
});

const all = [
  use('10.0.0.16', 'subnet-a'),
  use('10.0.1.16', 'subnet-b'),
  use('10.0.1.17', 'subnet-b'),
] as const;

test('addresses that machines and interfaces of the cluster have stay where they are', () => {
  expect(judgeAddresses(three, all)).toEqual({ free: new Map(), taken: [] });
});

test('free ones go to the interface of their zone, in one call for each', () => {
  expect(judgeAddresses(three, [])).toEqual({
    free: new Map([
      ['eni-a', ['10.0.0.16']],
      ['eni-b', ['10.0.1.16', '10.0.1.17']],
    ]),
    taken: [],
  });
});

// Safety rule: an interface belongs to the cluster only if both its environment and cluster tags match.
test.each([{ environment: 'other' }, { cluster: 'etcd' }, { environment: undefined, cluster: undefined }])(
  'an address of $environment/$cluster is reported as taken, and is not moved',
  (whose) => {
    const [first, second, third] = all;
    expect(judgeAddresses(three, [first, { ...second, ...whose }, third])).toEqual({
      free: new Map(),
      taken: [{ node: 'consul-2', address: '10.0.1.16', by: 'network interface eni-9' }],
    });
  },
);

test('the same address in another subnet is another one', () => {
  const elsewhere = use('10.0.0.16', 'subnet-z', { environment: 'other' });
  const { free, taken } = judgeAddresses(three, [elsewhere, ...all.slice(1)]);
  expect([free, taken]).toEqual([new Map([['eni-a', ['10.0.0.16']]]), []]);
});

test('in the cluster’s own VPC, no address needs to be held', () => {
  expect(judgeAddresses({ ...testSite, nodes: three.nodes }, [])).toEqual({ free: new Map(), taken: [] });
});
