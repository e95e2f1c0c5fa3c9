import { expect, test } from 'vitest';
import { description } from '../../testing/test-session.js';
import { networkScope } from './network-scope.js';

const subnets = ['subnet-0a', 'subnet-0b', 'subnet-0c'];
const network = {
  blocks: ['10.7.0.0/16'],
  publicAddresses: 'no',
  reservedAddresses: 'no',
  holders: {},
} as const;

test('a cluster with a VPC of its own says nothing of others', () => {
  expect(networkScope({}, description)).toEqual({});
});

// Safety rule: operators may change subnets of others only where somebody asked for it.
test('subnets may be changed only to reserve addresses in them, and to give these up', () => {
  const none = { network: { vpc: '*', subnets, reservedAddresses: 'no' } };
  const reserving = { network: { vpc: '*', subnets, reservedAddresses: 'yes' } };
  expect(networkScope({ subnets }, null)).toEqual(none);
  expect(networkScope({ subnets, reserveAddresses: 'yes' }, null)).toEqual(reserving);
  const of = (reservedAddresses: 'yes' | 'no') =>
    networkScope({ reserveAddresses: 'no' }, { ...description, network: { ...network, reservedAddresses } });
  expect(of('no')).toEqual({ network: { ...none.network, vpc: 'vpc-0a' } });
  expect(of('yes')).toEqual({ network: { ...reserving.network, vpc: 'vpc-0a' } });
});
