import { afterEach, expect, test, vi } from 'vitest';
import * as sessions from '../client/session.js';
import { createAccessContext } from '../test-support/access-context.js';
import type { ExistingNames } from './access-rules.js';
import { access } from './access.js';

afterEach(() => void vi.restoreAllMocks());

/** A primary `pg-2` and a standby that record their statements. `access.int.test.ts` runs the same statements on PostgreSQL. */
function openCluster(existing: ExistingNames = { role: 'missing', owner: null }) {
  const statements: string[] = [];
  const stored = new Map<string, string>();
  const respond = (node: string, text: string): readonly unknown[] => {
    if (text.includes('pg_is_in_recovery')) return node === 'pg-2' ? [] : [{}];
    if (text.includes('as owner')) return [existing];
    if (text.includes('as application'))
      return [{ role: 'shop.1', application: 'shop', canLogIn: true, memberOf: 'shop' }];
    return text.includes('datacl is null') ? [{}] : [];
  };
  vi.spyOn(sessions, 'runInSession').mockImplementation(({ host }, _, work) =>
    work({
      query: (text, values = []) => {
        statements.push(`${host}: ${text} ${JSON.stringify(values)}`);
        return Promise.resolve(respond(host, text));
      },
    }),
  );
  const forward = () => Promise.resolve(() => Promise.reject(new Error('not used')));
  const context = createAccessContext({
    nodes: ['pg-1', 'pg-2'],
    forward,
    ca: 'CA',
    password: 'super',
    stored,
  });
  const issue = (prefix: string | null = null) => access.issue(context, { name: 'shop', prefix, days: 90 });
  const listChanges = () => statements.filter((line) => !/^\S+ (select|set) /.test(line));
  return { context, statements, stored, issue, listChanges };
}

test('the password is in the connection string, and in no statement or secret', async () => {
  const { issue, statements, stored } = openCluster();
  const issued = await issue();
  const uri = issued.kind === 'issued' ? issued.files['uri'] : '';
  const pattern =
    /^postgresql:\/\/shop\.\w{8}:([\w-]{32})@pg-1:5432,pg-2:5432\/shop\?target_session_attrs=read-write&/;
  expect(uri).toMatch(pattern);
  expect(statements.join('\n')).not.toContain(pattern.exec(uri ?? '')?.[1]);
  expect(stored).toEqual(new Map([['database-shop', 'shop']]));
});

test('JDBC gets every member, and a proxy gets a string only once the certificates have its name', async () => {
  const { context } = openCluster();
  const readFiles = async (certificateNames: readonly string[]) => {
    const nodes = context.description.nodes.map((node) => ({ ...node, certificateNames }));
    const description = { ...context.description, nodes };
    const issued = await access.issue({ ...context, description }, { name: 'shop', prefix: null, days: 90 });
    return issued.kind === 'issued' ? issued.files : {};
  };
  const files = await readFiles([]);
  expect(Object.keys(files)).toEqual(['ca.pem', 'uri', 'jdbc-url']);
  expect(files['jdbc-url']).toMatch(
    /^jdbc:postgresql:\/\/pg-1:5432,pg-2:5432\/shop\?.*targetServerType=primary/,
  );
  expect((await readFiles(['db.example.com', 'other.example.com']))['proxy-uri']).toMatch(
    /^postgresql:\/\/shop\..+@db\.example\.com:5432\/shop\?sslmode=verify-full&sslrootcert=ca\.pem$/,
  );
});

test('a new database is closed to other roles before its first login exists', async () => {
  const { issue, listChanges } = openCluster();
  await issue();
  expect(listChanges().slice(-2)).toEqual([
    expect.stringContaining('pg-2: revoke all on database "shop" from public'),
    expect.stringContaining('pg-2: create role "shop.'),
  ]);
});

test.each<ExistingNames>([
  { role: 'other', owner: null },
  { role: 'other', owner: 'shop' },
  { role: 'missing', owner: 'postgres' },
  { role: 'moult', owner: 'postgres' },
])('what Moult did not create is refused before any change: %j', async (existing) => {
  const { issue, listChanges, stored } = openCluster(existing);
  expect(await issue()).toMatchObject({ kind: 'refused' });
  expect([listChanges(), stored.size]).toEqual([[], 0]);
});

const reserved = [
  'postgres',
  'Postgres',
  'replicator',
  'pg_monitor',
  'template1',
  'moult_rotation',
  'public',
  'none',
];
const malformed = ['x'.repeat(64), 'café', 'a"b', "a'b", 'a b', 'a.b', 'a/', '-a', 'a\n'];

test.each([...reserved, ...malformed])('a reserved or malformed name reaches no member: %j', async (name) => {
  const { issue, statements } = openCluster();
  expect(await issue(name)).toMatchObject({ kind: 'refused' });
  expect(statements).toEqual([]);
});

test('an application keeps its database, and its password cannot expire', async () => {
  const { context, issue, stored } = openCluster();
  stored.set('database-shop', 'Orders');
  expect(await issue()).toMatchObject({
    grant: { may: expect.stringContaining('Orders') as string, ends: null },
  });
  expect(await issue('other')).toMatchObject({ kind: 'refused', next: { args: 'end shop' } });
  expect(await access.issue(context, { name: 'shop', prefix: null, days: 9, daysSaid: true })).toMatchObject({
    kind: 'refused',
  });
});

test('a revocation disables the login, ends its sessions on every member, and drops only the role', async () => {
  const { context, statements, listChanges } = openCluster();
  expect(await access.end(context, 'shop')).toEqual({ kind: 'ended' });
  for (const node of context.reach.nodes) {
    const own = statements.filter((line) => line.startsWith(node));
    expect(own.flatMap((line) => /and rolcanlogin|pg_terminate_backend/.exec(line) ?? [])).toEqual([
      'and rolcanlogin',
      'pg_terminate_backend',
    ]);
  }
  expect(listChanges()).toEqual([
    'pg-2: alter role "shop.1" nologin password null []',
    'pg-2: drop role if exists "shop.1" []',
  ]);
});

test('authentication is always on, so enabling it queries no member', async () => {
  const { context, statements } = openCluster();
  expect(await access.isAsked(context)).toBe(true);
  expect(await access.enable(context, 'now')).toEqual({ kind: 'unchanged' });
  expect(statements).toEqual([]);
});

test('a revocation is recorded before any role is changed', async () => {
  const { context, listChanges } = openCluster();
  const recordRevocation = (logins: readonly string[]) => Promise.reject(new Error(`no ${logins.join()}`));
  await expect(access.end({ ...context, recordRevocation }, 'shop')).rejects.toThrow('no shop.1');
  expect(listChanges()).toEqual([]);
});
