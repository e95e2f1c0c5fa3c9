import { expect, test } from 'vitest';
import { memberOf, users } from '../client/connect.js';
import { acknowledged } from '../client/member.js';
import { memorySecrets } from '../test-support/memory-secrets.js';
import { ReplicaSet } from '../test-support/replica-set.js';
import { logins } from './logins.js';

test('changed passwords and a dropped user are detected, and reset with the key file', async () => {
  await using set = await ReplicaSet.create('8.0.23');
  const stores = { secrets: memorySecrets(set.secrets), operators: memorySecrets() };
  const context = { ...stores, description: set.layout, reach: set.connection, now: Date.now() };
  const stored = await logins.list(context);
  const tryAll = (node: string) => Promise.all(stored.map((login) => login.isAccepted(node)));
  const { primary, secondaries } = await set.roles();
  expect(await tryAll(primary)).toEqual([true, true, true]);
  await set.run(primary, { dropUser: 'moult' });
  await set.run(primary, { updateUser: 'admin', pwd: 'another' });
  expect(await tryAll(primary)).toEqual([false, true, false]);

  await set.stop(secondaries[0], 'SIGKILL');
  await expect(tryAll(secondaries[0])).rejects.toThrow();
  const responding = [primary, secondaries[1]];
  await logins.reset({ ...context, users, responding });
  expect(await tryAll(primary)).toEqual([true, true, true]);
  // The new user has its role. This needs a new connection, because the dropped user's sessions stay logged out.
  await memberOf({ ...set.connection }, primary).run({ send: { replSetGetStatus: 1 }, reply: acknowledged });
});
