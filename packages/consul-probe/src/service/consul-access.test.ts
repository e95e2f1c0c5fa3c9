import { X509Certificate } from 'node:crypto';
import type { ApplicationLogins } from '@moult/service';
import { consulAccess } from '../access/consul-access.js';
import { excludesDomain } from '@moult/member-probe/internal/certificates';
import { expect, test } from 'vitest';
import { cluster, issue } from '../test-support/fake-acl-cluster.js';
import { accessToConsul } from './consul-access.js';

const key = [
  { says: expect.stringContaining('remove the security group sg-0c from that instance') as string },
  { says: 'Then rotate the gossip key', next: { command: 'renew-certificates' } },
];

// Safety rule: a revoked application's instance still has the gossip key, with which it could join as a server. The operator must be told.
test('revoking access reports what the instance still has and how to remove that', async () => {
  const { place, tokens } = await cluster('use');
  expect(await accessToConsul.end(place, 'orders')).toEqual({
    kind: 'ended',
    says: expect.stringContaining('its instance still has the gossip key') as string,
    steps: [
      ...key,
      {
        says: expect.stringContaining('can join as a server') as string,
        next: { command: 'renew-certificates', args: '--rpc-tls' },
      },
    ],
  });
  expect([...tokens]).toEqual(['t-shop']);
  expect(await accessToConsul.list(place.operators)).toEqual([]);
});

test('if RPC requires TLS, only the gossip key needs rotating', async () => {
  const { place } = await cluster('require');
  expect(await accessToConsul.end(place, 'orders')).toMatchObject({ steps: key });
});

test('monitoring gets a token, and nothing with which it could join the cluster', async () => {
  const { place } = await cluster('require', true);
  const first = await issue(place, { monitoring: true });
  for (const { files, grant } of [first, await issue(place)]) {
    expect(Object.keys(files)).toEqual(['ca.pem', 'token']);
    expect(grant.may).toBe('read the metrics and settings of agents');
  }
});

test('if servers issue agent certificates, an application gets only a token', async () => {
  const { place } = await cluster('require', true);
  const { files, grant } = await issue(place);
  expect(grant.ends).toBe(null);
  expect(Object.keys(files)).toEqual(['ca.pem', 'token', 'agent.json']);
  expect(JSON.parse(files['agent.json'] ?? '')).toMatchObject({ auto_encrypt: { tls: true } });
  await expect(issue(place, { daysSaid: true })).rejects.toThrow('does not expire');
});

test('otherwise the agent’s certificate expires after the requested days', async () => {
  const { place, own } = await cluster('require');
  const { files, grant } = await issue(place, { days: 30, daysSaid: true });
  expect(grant.ends).toBe('1970-01-31T00:00:00.000Z');
  expect(new Date(new X509Certificate(files['cert.pem'] ?? '').validTo).toISOString()).toBe(grant.ends);
  expect(files['agent.json']).not.toContain('auto_encrypt');
  expect(files['token']).toBeDefined();
  expect(own.replaced).toBe(0);
});

// Safety rule: an agent with a server's name in its certificate would pass as a server.
test('before the first token is issued, Consul’s CA is replaced once by one with name constraints', async () => {
  const { place, own } = await cluster('require', true);
  own.early.push({ status: 500, json: 'No cluster leader' }, { status: 200, json: { Roots: null } });
  await accessToConsul.enable(place, 'if-wanted');
  expect(excludesDomain(own.root, 'prod.consul')).toBe(true);
  expect(new X509Certificate(own.root).subjectAltName).toBe('URI:spiffe://a.consul');
  own.root = own.root.trim();
  await issue(place);
  expect(own.replaced).toBe(1);
});

// Safety rule: an application could use its token to get a certificate that passes as a server's.
test('no token is issued under a custom CA without name constraints', async () => {
  const { place, own } = await cluster('require', true);
  own.provider = 'vault';
  await accessToConsul.enable(place, 'if-wanted');
  await expect(issue(place)).rejects.toThrow('excludes names below prod.consul');
  expect(own.replaced).toBe(0);
  expect((await accessToConsul.list(place.operators)).map(({ name }) => name)).toEqual(['orders']);
});

test('a permission error while replacing the CA is not retried', async () => {
  const { place, own } = await cluster('require', true);
  own.early.push({ status: 403, json: 'Permission denied' });
  await expect(issue(place)).rejects.toThrow('403');
});

test('enabling access control on Consul 1.8 is refused with the minimum version', async () => {
  const { place } = await cluster('use');
  await place.secrets.replace(consulAccess.secretNames.servers.mode, 'off');
  expect(await accessToConsul.enable(place, 'now')).toMatchObject({
    kind: 'refused',
    because:
      "While ACLs are being enabled, Consul 1.8.7 refuses all requests without a token, including Moult's. It needs 1.15 or later: upgrade it first, or create a new cluster.",
  });
});

test('tokens are recorded before they are revoked, also by a reissue', async () => {
  const { place, tokens } = await cluster('require', true);
  tokens.add('t-orders-2');
  const recordRevocation = (logins: readonly string[]) => Promise.reject(new Error(`no ${logins.join()}.`));
  const failing = { ...place, recordRevocation };
  await expect(accessToConsul.end(failing, 'orders')).rejects.toThrow('no t-orders-2,t-orders.');
  await expect(issue(failing, { name: 'orders' })).rejects.toThrow('no t-orders.');
  expect(tokens.size).toBe(3);
});

test("a restore sees the applications' tokens, but not one that only has such a description", async () => {
  const { place, tokens } = await cluster('require');
  tokens.add('own-billing');
  expect(await (accessToConsul.logins as ApplicationLogins).list(place)).toEqual([
    { id: 't-orders', application: 'orders' },
    { id: 't-shop', application: 'shop' },
  ]);
});
