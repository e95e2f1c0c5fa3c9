import { expect, test } from 'vitest';
import type { Config } from '../../account/settings/config.js';
import { mergeConfig } from '../../account/settings/merge.js';
import { asVariables } from '../test-upgrade/previous-release.js';
import { throwawayConfig } from './throwaway.js';

const production: Config = {
  environment: 'prod',
  cloud: 'aws',
  region: 'eu-central-1',
  keyPair: 'operator',
  subnets: ['subnet-0000000a', 'subnet-0000000b', 'subnet-0000000c'],
  hostedZone: 'Z0123456789ABCDEFGHIJ',
  domain: 'kv',
  reserveAddresses: 'yes',
};
const expires = '2027-01-01T00:00:00.000Z';
const expected = {
  environment: 'test-1',
  cloud: 'aws',
  region: 'eu-central-1',
  keyPair: 'test-1',
  subnets: production.subnets,
  expires,
};

// Safety rule: with DNS settings, a throwaway cluster would take over production's record, and a killed test would leave records and
// reservations behind.
test('a throwaway cluster has no DNS records and no address reservations', () => {
  expect(throwawayConfig(production, 'test-1', expires)).toEqual(expected);
});

test('the previous release gets the same settings, whatever variables the operator has set', () => {
  const own = asVariables(production);
  expect(own['MOULT_DOMAIN']).toBe('kv');
  const environment = { ...own, ...asVariables(throwawayConfig(production, 'test-1', expires)) };
  const file = { name: 'moult.config.ts', values: {} };
  expect(mergeConfig({ flags: {}, environment, file })).toEqual({ kind: 'config', config: expected });
});
