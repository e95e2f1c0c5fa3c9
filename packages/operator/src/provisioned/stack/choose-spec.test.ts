import type { ClusterDescription, ClusterSpec } from '@moult/cluster-stack/internal';
import { expect, test } from 'vitest';
import { requireEnoughConnections } from '../../account/connection-limit.js';
import type { Config } from '../../account/settings/config.js';
import { account, testSession, description } from '../../testing/test-session.js';
import { chooseSpec, isLockedOut } from './choose-spec.js';

const bastion = '198.51.100.9/32';
const network = {
  blocks: ['10.7.0.0/16'],
  reservedAddresses: 'no',
  publicAddresses: 'no',
  holders: {},
} as const;
const choices = {
  strategy: 'swap',
  operatorFrom: 'seen',
  imageFrom: 'name',
  instanceType: 't3.small',
  keyPair: 'operator',
  operatorCidr: bastion,
  dataVolumeGiB: 8,
} as const;
const guest: ClusterDescription = { ...description, network, choices };

const ways = {
  RouteTables: [
    {
      Associations: [{ Main: true }],
      Routes: [{ DestinationCidrBlock: '0.0.0.0/0', NatGatewayId: 'nat-1' }],
    },
  ],
};

/** The CIDR block with SSH access after a command from 203.0.113.7, and whether Terraform must open SSH first. */
async function opened(
  current: ClusterDescription,
  asked: Partial<Config> = {},
): Promise<{ readonly to: ClusterSpec['operatorCidr']; readonly isFirst: boolean }> {
  const { session } = testSession(account({ DescribeRouteTablesCommand: ways }));
  const there = {
    ...session,
    config: { ...session.config, ...asked },
    cloud: { ...session.cloud, kind: 'aws' as const },
    findSourceAddress: () => Promise.resolve('203.0.113.7'),
  };
  return {
    to: (await chooseSpec(there, current)).spec.operatorCidr,
    isFirst: await isLockedOut(there, current),
  };
}

// Safety rule: replacing the bastion's rule by an address that cannot reach the instances would block all SSH in the middle of a run.
test('an omitted --via keeps the SSH rule of instances with only private addresses', async () => {
  expect(await opened(guest)).toEqual({ to: bastion, isFirst: false });
});

test('SSH is opened to a new bastion, or to a new operator address if instances are public', async () => {
  const moved = { to: '203.0.113.7/32', isFirst: true };
  expect(await opened(guest, { via: 'ops@bastion.example.com' })).toEqual(moved);
  const isPublic = { ...network, publicAddresses: 'yes' } as const;
  expect(await opened({ ...guest, network: isPublic })).toEqual(moved);
  const { network: without, ...own } = guest;
  expect(without).toEqual(network);
  expect(await opened(own)).toEqual(moved);
});

test('a cluster with more nodes than an Instance Connect Endpoint has connections is refused', async () => {
  const { session } = testSession(account({}));
  const config = { ...session.config, via: 'eice-0123456789abcdef0', nodes: 21 };
  await expect(chooseSpec({ ...session, config }, null)).rejects.toThrow(
    'allows 20 connections, and 21 nodes need 22',
  );
  expect(() => requireEnoughConnections(config.via, 19)).not.toThrow();
  expect(() => requireEnoughConnections('ops@bastion', 48)).not.toThrow();
});

test('twenty nodes behind an Instance Connect Endpoint are refused only for a new cluster, so that a repair can run', async () => {
  const { session } = testSession(account({}));
  const config = { ...session.config, via: 'eice-0123456789abcdef0', nodes: 20 };
  const nodes = Array.from({ length: 20 }, () => description.nodes)
    .flat()
    .slice(0, 20)
    .map((node, at) => ({ ...node, name: `consul-${String(at + 1)}` }));
  await expect(chooseSpec({ ...session, config }, null)).rejects.toThrow('20 nodes need 21');
  await expect(chooseSpec({ ...session, config }, { ...description, choices, nodes })).resolves.toBeDefined();
});
