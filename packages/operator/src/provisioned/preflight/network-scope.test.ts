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

test('a cluster with its own VPC adds no network scope', () => {
  expect(networkScope({}, description)).toEqual({});
});

// Safety rule: operators may change existing subnets only if address reservations were requested.
test('subnets may be changed only to add or remove address reservations', () => {
  const none = { network: { vpc: '*', subnets, reservedAddresses: 'no' } };
  const reserving = { network: { vpc: '*', subnets, reservedAddresses: 'yes' } };
  expect(networkScope({ subnets }, null)).toEqual(none);
  expect(networkScope({ subnets, reserveAddresses: 'yes' }, null)).toEqual(reserving);
  const of = (reservedAddresses: 'yes' | 'no') =>
    networkScope({ reserveAddresses: 'no' }, { ...description, network: { ...network, reservedAddresses } });
  expect(of('no')).toEqual({ network: { ...none.network, vpc: 'vpc-0a' } });
  expect(of('yes')).toEqual({ network: { ...reserving.network, vpc: 'vpc-0a' } });
});
