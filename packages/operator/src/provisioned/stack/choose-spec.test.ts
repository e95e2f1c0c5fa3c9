import type { ClusterDescription, ClusterSpec } from '@moult/cluster-stack';
import { expect, test } from 'vitest';
import type { Config } from '../../config/config.js';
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

/** Whom SSH is open to after a command that AWS sees with 203.0.113.7, and whether it has to be opened first. */
async function opened(
  has: ClusterDescription,
  asked: Partial<Config> = {},
): Promise<{ readonly to: ClusterSpec['operatorCidr']; readonly isFirst: boolean }> {
  const { session } = testSession(account({ DescribeRouteTablesCommand: ways }));
  const there = {
    ...session,
    config: { ...session.config, ...asked },
    cloud: { ...session.cloud, kind: 'aws' as const },
    seenAs: () => Promise.resolve('203.0.113.7'),
  };
  return { to: (await chooseSpec(there, has)).spec.operatorCidr, isFirst: await isLockedOut(there, has) };
}

// Safety rule: the rule of a bastion, replaced by an address that never comes, would shut everybody out in the middle of a run.
test('a forgotten --via leaves SSH to machines with only private addresses as it is', async () => {
  expect(await opened(guest)).toEqual({ to: bastion, isFirst: false });
});

test('SSH is opened to another bastion, and to who moved where machines have public addresses', async () => {
  const moved = { to: '203.0.113.7/32', isFirst: true };
  expect(await opened(guest, { via: 'ops@bastion.example.com' })).toEqual(moved);
  const isPublic = { ...network, publicAddresses: 'yes' } as const;
  expect(await opened({ ...guest, network: isPublic })).toEqual(moved);
  const { network: without, ...own } = guest;
  expect(without).toEqual(network);
  expect(await opened(own)).toEqual(moved);
});
