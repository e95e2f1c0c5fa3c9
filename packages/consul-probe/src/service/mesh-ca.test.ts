import { excludesDomain } from '@moult/member-probe/internal/certificates';
import type { AccessContext } from '@moult/service';
import { expect, test } from 'vitest';
import { cluster, issue } from '../test-support/fake-acl-cluster.js';
import { accessToConsul } from './consul-access.js';
import { consul } from './consul-for-clients.js';
import { consulLoader } from './loader.js';
import { readMeshRecord, recordMeshRoot, toMeshRecord } from './mesh-record.js';

async function rotate(place: AccessContext) {
  const context = { ...place, operators: () => Promise.resolve(place.operators) };
  const [rotation, step] = [consul.rotations?.['mesh'], { from: null, to: 'mesh-replaced' }];
  await rotation?.check?.(place.secrets, step, context);
  await rotation?.write(place.secrets, step, context);
}

const checkConstraints = ({ reach }: AccessContext) =>
  consul.provisioning?.dataProtections?.[0]?.check(reach, 'consul-1');

test('a configured CA without name constraints is reported and refuses tokens, until its rotation adds them', async () => {
  const { place, own } = await cluster('require', true);
  own.settings = { PrivateKey: 'theirs', LeafCertTTL: '24h' };
  expect(await checkConstraints(place)).toBe('missing');
  expect(await accessToConsul.issue(place, { name: 'shop', prefix: null, days: 1 })).toMatchObject({
    next: { command: 'renew-certificates', args: '--mesh-ca' },
  });
  await rotate(place);
  expect(await checkConstraints(place)).toBe('present');
  expect(own.settings).toMatchObject({ LeafCertTTL: '24h' });
  expect(await readMeshRecord(place.operators)).toEqual(
    toMeshRecord({ certificate: own.root, trustDomain: 'a.consul' }),
  );
  await issue(place);
});

test('a CA that certifies no agents needs no name constraints, and gains none', async () => {
  const { place, own } = await cluster('require');
  expect(await checkConstraints(place)).toBe('present');
  await rotate(place);
  expect([own.replaced, excludesDomain(own.root, 'prod.consul')]).toEqual([1, false]);
});

test('another provider is not rotated', async () => {
  const { place, own } = await cluster('require', true);
  own.provider = 'vault';
  await expect(rotate(place)).rejects.toThrow('has the provider vault');
  expect(own.changes).toEqual([]);
});

test('issuing access records the CA, and so does a backup unless its trust domain is another', async () => {
  const { place, own } = await cluster('require', true);
  const other = { certificate: own.root, trustDomain: 'b.consul' };
  await consulLoader.noteKept(place);
  expect(await readMeshRecord(place.operators)).toEqual({ ...toMeshRecord(other), trustDomain: 'a.consul' });
  await recordMeshRoot(place.operators, other);
  await consulLoader.noteKept(place);
  expect(await readMeshRecord(place.operators)).toEqual(toMeshRecord(other));
  await issue(place);
  expect(await readMeshRecord(place.operators)).toEqual(
    toMeshRecord({ certificate: own.root, trustDomain: 'a.consul' }),
  );
});

// A server that starts without a Raft folder begins to certify agents, whatever its CA allows.
test('an emptied server gets a Raft folder only if it keeps the CA that a server has shown', () => {
  expect(consulLoader.buildResetScript('/data', Uint8Array.of(1))).toMatch(
    /^install .* \/data\/consul\/raft$/m,
  );
  expect(consulLoader.buildResetScript('/data', null)).not.toContain('raft');
});
