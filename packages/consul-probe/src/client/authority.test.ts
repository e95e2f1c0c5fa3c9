import { expect, test } from 'vitest';
import { fakeAgent } from '../test-support/fake-agent.js';
import { consulAuthority } from './authority.js';

test('the current CA is the active root, or null before there is one', async () => {
  const root = (RootCert: string, Active: boolean): object => ({ ID: RootCert, RootCert, Active });
  const told = (json: object) => consulAuthority(fakeAgent(() => ({ json })).transport).current();
  const both = { TrustDomain: 'a.consul', Roots: [root('old', false), root('new', true)] };
  expect(await told(both)).toEqual({ certificate: 'new', trustDomain: 'a.consul' });
  expect(await told({ Roots: null })).toBe(null);
  expect(await told({ Roots: [] })).toBe(null);
});

test('a new CA is sent to Consul with its key, only in the request body, and keeps its other settings', async () => {
  const agent = fakeAgent(() => ({ json: { Provider: 'consul', Config: { LeafCertTTL: '24h' } } }));
  await consulAuthority(agent.transport, { token: 'first' }).replace({ certificate: 'c', key: 'k' });
  expect(agent.requests).toMatchObject([
    { method: 'GET' },
    {
      method: 'PUT',
      path: '/v1/connect/ca/configuration',
      headers: { 'x-consul-token': 'first' },
      body: JSON.stringify({
        Provider: 'consul',
        Config: { PrivateKey: 'k', RootCert: 'c', LeafCertTTL: '24h' },
      }),
    },
  ]);
});

test('a custom CA is distinguished from the one that Consul generates', async () => {
  const told = (json: object) => consulAuthority(fakeAgent(() => ({ json })).transport).origin();
  expect(await told({ Provider: 'consul', Config: { LeafCertTTL: '72h' } })).toBe('made');
  expect(await told({ Provider: 'consul', Config: null })).toBe('made');
  expect(await told({ Provider: 'consul', Config: { PrivateKey: '', RootCert: 'own' } })).toBe('configured');
  expect(await told({ Provider: 'vault', Config: { Address: 'https://vault' } })).toBe('configured');
});
