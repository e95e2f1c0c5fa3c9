import type { AddressUse } from '@moult/aws';
import { expect, test } from 'vitest';
import { type AddressRequest, chooseAddresses, type NodePlacements } from './choose-addresses.js';

const use = (address: string, more: Partial<AddressUse> = {}): AddressUse => ({
  address,
  subnet: 'subnet-a',
  interface: 'eni-9',
  says: 'network interface eni-9 (of instance i-9)',
  environment: undefined,
  cluster: undefined,
  ...more,
});
const wish: AddressRequest = {
  nodes: [
    { name: 'consul-1', subnet: 'subnet-a' },
    { name: 'consul-2', subnet: 'subnet-b' },
    { name: 'consul-4', subnet: 'subnet-a' },
  ],
  subnets: [
    { id: 'subnet-a', block: '10.0.1.0/24', reserved: ['10.0.1.248/29'] },
    { id: 'subnet-b', block: '10.0.2.0/28', reserved: [] },
  ],
  uses: [use('10.0.1.247')],
  kept: null,
  whose: { environment: 'prod', cluster: 'consul' },
};
const kept = (hold: NodePlacements['hold']): NodePlacements => ({
  places: { 'consul-1': { volume: 'vol-1', subnet: 'subnet-a', address: '10.0.1.40' } },
  hold,
});

test('every node gets a free address at the end of its subnet, clear of what others use or reserve', () => {
  expect(chooseAddresses(wish)).toEqual({
    addresses: { 'consul-1': '10.0.1.246', 'consul-2': '10.0.2.14', 'consul-4': '10.0.1.245' },
    taken: [],
  });
});

test('a node comes back under its address, also when an interface of the cluster has it', () => {
  const own = use('10.0.1.40', { environment: 'prod', cluster: 'consul' });
  for (const uses of [[], [own]])
    expect(chooseAddresses({ ...wish, uses, kept: kept('data') }).addresses['consul-1']).toBe('10.0.1.40');
});

// Safety rule: members know each other by their addresses, and data under another one is a stranger.
test('an address that data needs and somebody else has is told with its name, and not replaced', () => {
  const chosen = chooseAddresses({ ...wish, uses: [use('10.0.1.40')], kept: kept('data') });
  expect(chosen.taken).toEqual([
    { node: 'consul-1', address: '10.0.1.40', by: 'network interface eni-9 (of instance i-9)' },
  ]);
  expect(chosen.addresses).not.toHaveProperty('consul-1');
});

test('without data another address does as well', () => {
  const chosen = chooseAddresses({ ...wish, uses: [use('10.0.1.40')], kept: kept('nothing') });
  expect(chosen).toMatchObject({ addresses: { 'consul-1': '10.0.1.247' }, taken: [] });
});

test('a subnet that is full gives its node none', () => {
  const uses = Array.from({ length: 16 }, (_, at) => use(`10.0.2.${String(at)}`));
  expect(chooseAddresses({ ...wish, uses }).addresses).not.toHaveProperty('consul-2');
});
