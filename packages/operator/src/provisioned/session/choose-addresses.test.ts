import type { AddressUse } from '@moult/aws/internal';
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
const request: AddressRequest = {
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

test('every node gets the last address of its subnet that is neither used nor reserved', () => {
  expect(chooseAddresses(request)).toEqual({
    addresses: { 'consul-1': '10.0.1.246', 'consul-2': '10.0.2.14', 'consul-4': '10.0.1.245' },
    taken: [],
  });
});

test("a node keeps its previous address, even if one of the cluster's interfaces holds it", () => {
  const own = use('10.0.1.40', { environment: 'prod', cluster: 'consul' });
  for (const uses of [[], [own]])
    expect(chooseAddresses({ ...request, uses, kept: kept('data') }).addresses['consul-1']).toBe('10.0.1.40');
});

// Safety rule: members identify each other by address, so they would reject a node's data under another one.
test('a previous address that a foreign interface holds is reported, and not replaced', () => {
  const chosen = chooseAddresses({ ...request, uses: [use('10.0.1.40')], kept: kept('data') });
  expect(chosen.taken).toEqual([
    { node: 'consul-1', address: '10.0.1.40', by: 'network interface eni-9 (of instance i-9)' },
  ]);
  expect(chosen.addresses).not.toHaveProperty('consul-1');
});

test('a node without data may get another address', () => {
  const chosen = chooseAddresses({ ...request, uses: [use('10.0.1.40')], kept: kept('nothing') });
  expect(chosen).toMatchObject({ addresses: { 'consul-1': '10.0.1.247' }, taken: [] });
});

test('a node in a full subnet gets no address', () => {
  const uses = Array.from({ length: 16 }, (_, at) => use(`10.0.2.${String(at)}`));
  expect(chooseAddresses({ ...request, uses }).addresses).not.toHaveProperty('consul-2');
});
