import type { AccessContext } from '@moult/service';
import { afterEach, expect, test, vi } from 'vitest';
import { accessToEtcd } from '../service/application-access.js';
import { MemorySecrets } from '../test-support/memory-secrets.js';
import { applicationLogins } from './application-logins.js';
import * as reach from './reach.js';

afterEach(() => vi.restoreAllMocks());

const grant = JSON.stringify({ prefix: 'orders/', ends: {} });

/** A cluster with the application `shop`, Moult's own users, and one of the team. */
function openCluster() {
  const users = new Map([
    ['root', ['root']],
    ['operator', ['moult-operator']],
    ['shop', ['moult-shop']],
    ['team', ['team']],
  ]);
  vi.spyOn(reach, 'openAuthClient').mockResolvedValue({
    isOn: () => Promise.resolve(true),
    listUsers: () => Promise.resolve([...users.keys()]),
    rolesOf: (name: string) => Promise.resolve(users.get(name)),
    deleteUser: (name: string) => Promise.resolve(users.delete(name)),
    deleteRole: () => Promise.resolve(),
  } as never);
  const operators = new MemorySecrets(new Map([['app-shop', grant]]));
  return { users, context: { description: {}, operators } as unknown as AccessContext };
}

test("a restore sees only the applications' users, and can revoke them", async () => {
  const { users, context } = openCluster();
  const logins = await applicationLogins.list(context);
  expect(logins).toEqual([{ id: 'shop', application: 'shop', grant }]);
  await applicationLogins.revoke(context, logins);
  expect([...users.keys()]).toEqual(['root', 'operator', 'team']);
});

test('a revocation is recorded before the user is deleted', async () => {
  const { users, context } = openCluster();
  const recordRevocation = (logins: readonly string[]) => Promise.reject(new Error(`no ${logins.join()}`));
  await expect(accessToEtcd.end({ ...context, recordRevocation }, 'shop')).rejects.toThrow('no shop');
  expect(users.has('shop')).toBe(true);
});
