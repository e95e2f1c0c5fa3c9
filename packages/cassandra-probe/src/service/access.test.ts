import type { AccessContext, ApplicationLogins } from '@moult/service';
import { afterEach, expect, test, vi } from 'vitest';
import * as connect from '../client/connect.js';
import { access } from './access.js';

afterEach(() => vi.restoreAllMocks());

/** A cluster with two applications, which records its statements. */
function openCluster() {
  const statements: string[] = [];
  const roles = ['admin', 'team.reader', 'shop.0a1b2c3d', 'shop-eu.0a1b2c3d'].map((role) => ({ role }));
  const run = ({ cql }: { readonly cql: string }) => {
    if (!cql.startsWith('SELECT')) statements.push(cql);
    return Promise.resolve(roles);
  };
  vi.spyOn(connect, 'memberOf').mockReturnValue({ run } as never);
  const operators = {
    list: () => Promise.resolve(['keyspace-shop']),
    read: () => Promise.resolve(new Map([['keyspace-shop', 'shop']])),
    delete: () => Promise.resolve(),
  };
  return { statements, context: { reach: { nodes: ['db-1'] }, operators } as unknown as AccessContext };
}

test("a restore sees only the applications' roles", async () => {
  expect(await (access.logins as ApplicationLogins).list(openCluster().context)).toEqual([
    { id: 'shop.0a1b2c3d', application: 'shop' },
    { id: 'shop-eu.0a1b2c3d', application: 'shop-eu' },
  ]);
});

test('a revocation is recorded before the role is dropped', async () => {
  const { statements, context } = openCluster();
  const recordRevocation = (logins: readonly string[]) => Promise.resolve(void statements.push(...logins));
  await access.end({ ...context, recordRevocation }, 'shop');
  expect(statements).toEqual(['shop.0a1b2c3d', "DROP ROLE IF EXISTS 'shop.0a1b2c3d'"]);
});
