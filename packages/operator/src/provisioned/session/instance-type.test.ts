import type { Clients } from '@moult/aws/internal';
import { expect, test } from 'vitest';
import { chooseZonesForType, createInstanceTypeLookup, type InstanceTypeFacts } from './instance-type.js';

const small = { name: 't3.small', zones: null, architecture: 'x86_64' };
const seen: InstanceTypeFacts = {
  type: { hypervisor: 'nitro', architectures: ['x86_64'] },
  zones: ['b', 'c', 'd', 'e'],
};
const unknown: InstanceTypeFacts = { type: 'unknown', zones: 'unknown' };
const available = ['a', 'b', 'c', 'd'];

test('a new cluster uses zones that offer its instance type', () => {
  expect(chooseZonesForType(small, seen, available)).toEqual(['b', 'c', 'd']);
  expect(chooseZonesForType(small, unknown, available)).toEqual(['a', 'b', 'c']);
});

test('named zones without the type are refused, and so are fewer than three zones', () => {
  const named = { ...small, zones: ['a', 'b', 'c'] };
  expect(() => chooseZonesForType(named, seen, named.zones)).toThrow(
    'a does not offer the instance type t3.small, which is available in b, c, d, e',
  );
  expect(chooseZonesForType(named, unknown, named.zones)).toEqual(named.zones);
  expect(() => chooseZonesForType(small, { ...seen, zones: ['a', 'b'] }, available)).toThrow(
    'a cluster needs three',
  );
});

test.each([
  [{ hypervisor: 'xen', architectures: ['x86_64'] }, 'is not a Nitro type'],
  [{ hypervisor: 'nitro', architectures: ['arm64'] }, 'is for arm64, and the image for x86_64'],
  [null, 'does not exist in this region'],
])('an unsuitable type is refused before anything is created: %j', (type, because) => {
  expect(() => chooseZonesForType(small, { ...seen, type }, available)).toThrow(because);
});

test('a denied lookup causes one warning, and no refusal', async () => {
  const said: string[] = [];
  const denied = Object.assign(new Error('no'), { name: 'UnauthorizedOperation' });
  const ec2Reads = { send: () => Promise.reject(denied) } as unknown as Clients['ec2Reads'];
  const observe = createInstanceTypeLookup({ ec2Reads }, (line) => void said.push(line));
  expect(await observe('t3.small')).toEqual(unknown);
  expect(await observe('t3.small')).toEqual(unknown);
  expect(said).toHaveLength(2);
  expect(said[0]).toMatch(/^warning: cannot look up .*t3\.small.*: UnauthorizedOperation$/);
});
