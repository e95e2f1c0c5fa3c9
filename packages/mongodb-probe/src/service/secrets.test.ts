import { expect, test } from 'vitest';
import { memorySecrets } from '../test-support/memory-secrets.js';
import { ensureSecrets } from './secrets.js';

const nodes = [{ name: 'mongodb-0', zone: 'a', serviceAddress: '10.0.0.16' }];
const ensure = (store: ReturnType<typeof memorySecrets>) =>
  ensureSecrets(store, { environment: 'prod', cluster: 'orders', nodes }, Date.now());

test('a complete set is never changed, even if one of its secrets is lost', async () => {
  const values = new Map<string, string>();
  await ensure(memorySecrets(values));
  const before = new Map(values);
  await ensure(memorySecrets(values));
  expect(values).toEqual(before);
  for (const map of [values, before]) map.delete('password-admin');
  await expect(ensure(memorySecrets(values))).rejects.toThrow(
    /password-admin below .* cannot be generated again/,
  );
  expect(values).toEqual(before);
});

test.each([
  ['password-admin', ['--reset-logins']],
  ['keyfile', ['/run/mongodb/secrets']],
  ['server-mongodb-0', ['/run/mongodb/secrets']],
])('the refusal for a deleted %s names only the remedy that works for it', async (name, expected) => {
  const values = new Map<string, string>();
  await ensure(memorySecrets(values));
  values.delete(name);
  const said = await ensure(memorySecrets(values)).then(() => '', String);
  expect(['--reset-logins', '/run/mongodb/secrets'].filter((one) => said.includes(one))).toEqual(expected);
});

test('an interrupted set is created anew as a whole', async () => {
  const values = new Map<string, string>();
  const store = memorySecrets(values);
  const replace: typeof store.replace = (name, value) =>
    name.startsWith('server-') ? Promise.reject(new Error('killed')) : store.replace(name, value);
  await expect(ensure({ ...store, replace })).rejects.toThrow('killed');
  const abandoned = values.get('ca');
  await ensure(store);
  expect(values.get('ca')).not.toBe(abandoned);
  expect(await store.list()).toEqual([
    'ca',
    'keyfile',
    'password-admin',
    'password-moult',
    'password-moult-finalize',
    'server-mongodb-0',
  ]);
});
