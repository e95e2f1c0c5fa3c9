import { expect, test } from 'vitest';
import { createStore } from '../test-support/memory-store.js';
import { ensureSecrets } from './secrets.js';

const nodes = [{ name: 'db-1', zone: 'a', serviceAddress: '10.0.0.16' }];
const remedies = ['--reset-logins', 'one line for each node', '/run/cassandra/secrets'];

test.each([
  ['password-moult', '--reset-logins'],
  ['addresses', 'one line for each node'],
  ['ring-db-1', '/run/cassandra/secrets'],
])('the refusal for a deleted %s names only the remedy that works for it', async (name, remedy) => {
  const values = new Map<string, string>();
  const ensure = () =>
    ensureSecrets(createStore(values), { environment: 'prod', cluster: 'db', nodes }, Date.now());
  await ensure();
  values.delete(name);
  const said = await ensure().then(() => '', String);
  expect(remedies.filter((one) => said.includes(one))).toEqual([remedy]);
});
