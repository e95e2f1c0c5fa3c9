import { once } from 'node:events';
import { connect } from 'node:net';
import type { AccessContext, AccessIssued, ApplicationLogins } from '@moult/service';
import { Client } from 'pg';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import * as sessions from '../client/session.js';
import { createAccessContext } from '../test-support/access-context.js';
import { Cluster } from '../test-support/cluster.js';
import { type Member, password } from '../test-support/member.js';
import { access } from './access.js';

const stored = new Map<string, string>();
const unreachable = new Set<string>();

let cluster: Cluster;
let primary: Member;
let standby: Member;
let context: AccessContext;

beforeAll(async () => {
  cluster = await Cluster.start();
  [primary, [standby]] = [await cluster.leader(), await cluster.followers()];
  const dial = async (host: string, port: number) => {
    if (unreachable.has(host)) throw new Error('no route');
    const socket = connect(port, host);
    await once(socket, 'connect');
    return socket;
  };
  context = createAccessContext({
    nodes: cluster.members.map(({ spec }) => spec.address),
    forward: (node, port) => Promise.resolve(() => dial(node, port)),
    ca: primary.spec.certificate.cert,
    password,
    stored,
  });
}, 300_000);
afterAll(() => cluster[Symbol.asyncDispose]());

const request = (name: string, prefix: string | null = null) =>
  access.issue(context, { name, prefix, days: 90 });

async function issue(name: string, prefix: string | null = null): Promise<AccessIssued> {
  const issued = await request(name, prefix);
  if (issued.kind === 'refused') throw new Error(issued.because);
  return issued;
}

function parseUri({ files }: AccessIssued) {
  const [, user = '', secret = '', database = ''] =
    /^postgresql:\/\/(.+?):(.+?)@.+?\/(.+?)\?/.exec(files['uri'] ?? '') ?? [];
  return { user, password: secret, database };
}

/** Opens a session with issued credentials, until the test ends. */
async function logIn(issued: AccessIssued, { member = primary, database = parseUri(issued).database } = {}) {
  const ssl = { ca: issued.files['ca.pem'] };
  const client = new Client({ ...parseUri(issued), database, host: member.spec.address, ssl });
  client.on('error', () => undefined);
  onTestFinished(() => client.end());
  await client.connect();
  return async (text: string) => (await client.query<object>(text)).rows;
}

const listRoles = (prefix: string) =>
  primary.query(`select rolname from pg_roles where starts_with(rolname, '${prefix}')`);

test('an application owns its database, and can do nothing beyond it', async () => {
  const [billing, shop] = [await issue('billing'), await issue('shop')];
  const query = await logIn(billing);
  await query('create table invoices (id int); create schema reports');
  expect(await query(`select tableowner from pg_tables where tablename = 'invoices'`)).toEqual([
    { tableowner: 'billing' },
  ]);
  for (const text of [
    'create role more',
    'create database more',
    'set role shop',
    'select from pg_authid',
    'drop database shop',
  ])
    await expect(query(text), text).rejects.toMatchObject({ code: '42501' });
  await expect(logIn(shop, { database: 'billing' })).rejects.toMatchObject({ code: '42501' });
  expect([billing.cautions, shop.cautions]).toEqual([[], []]);
  expect((await access.list(context.operators)).map(({ name }) => name)).toEqual(['billing', 'shop']);
});

test('a password is rotated through a second name, and revoking ends sessions on every member but keeps the data', async () => {
  const [first, again, next] = [await issue('mail'), await issue('mail'), await issue('mail-2', 'mail')];
  const onPrimary = await logIn(first);
  await onPrimary('create table sent as select 1 as id');
  // A session can leave the owner's role, and its tables then belong to the login.
  await onPrimary('set role none; create table drafts as select 2 as id');
  const open = [onPrimary, await logIn(again), await vi.waitFor(() => logIn(first, { member: standby }))];
  const kept = await logIn(next);
  expect(await access.end(context, 'mail')).toEqual({ kind: 'ended' });
  for (const query of open) await expect(query('select')).rejects.toThrow();
  for (const member of [primary, standby])
    await expect(logIn(first, { member })).rejects.toMatchObject({ code: '28P01' });
  expect(await kept('table sent union all table drafts')).toEqual([{ id: 1 }, { id: 2 }]);
  expect(await listRoles('mail.')).toEqual([]);
  expect(await access.end(context, 'mail')).toMatchObject({ kind: 'refused' });
  await access.end(context, 'mail-2');
  expect(await (await logIn(await issue('mail')))('table sent')).toEqual([{ id: 1 }]);
});

test('a login that owns data elsewhere is disabled and kept', async () => {
  const issued = await issue('audit');
  await primary.query(
    `create table public.trail (); alter table public.trail owner to "${parseUri(issued).user}"`,
  );
  expect(await access.end(context, 'audit')).toMatchObject({
    but: expect.stringContaining('audit.') as string,
  });
  await expect(logIn(issued)).rejects.toMatchObject({ code: '28P01' });
  expect(await primary.query('table public.trail')).toEqual([]);
});

test('a revocation stays listed until the sessions of an unreachable member have ended', async () => {
  const issued = await issue('news');
  const query = await vi.waitFor(() => logIn(issued, { member: standby }));
  unreachable.add(standby.spec.address);
  const partly = await access.end(context, 'news').finally(() => unreachable.clear());
  expect(partly).toMatchObject({ steps: [{ next: { args: 'end news' } }] });
  expect(stored.has('database-news')).toBe(true);
  expect(await access.end(context, 'news')).toEqual({ kind: 'ended' });
  await expect(query('select')).rejects.toThrow();
});

test.each(['Mixed-Case', 'select', 'user', 'current_user', 'x'.repeat(63)])(
  'the database %s gets exactly that name',
  async (database) => {
    const query = await logIn(await issue('named', database));
    expect(await query('select current_database() as database, current_user as role')).toEqual([
      { database, role: database },
    ]);
    expect(await access.end(context, 'named')).toEqual({ kind: 'ended' });
  },
);

test("an operator's role and database are not taken over, and an open database is named in a warning", async () => {
  await primary.query(`create role legacy login password 'theirs'`);
  await primary.query('create database archive');
  const readCatalog = () =>
    primary.query(`select (select json_agg(r order by oid) from pg_authid r) as roles,
    (select json_agg((datname, datdba, datacl) order by oid) from pg_database) as databases`);
  const before = await readCatalog();
  for (const name of ['legacy', 'archive']) expect(await request(name)).toMatchObject({ kind: 'refused' });
  expect(await access.end(context, 'legacy')).toMatchObject({ kind: 'refused' });
  expect(await readCatalog()).toEqual(before);
  expect((await issue('legacy', 'fresh')).cautions).toEqual([
    expect.stringContaining('the database archive'),
  ]);
  await access.end(context, 'legacy');
  expect(await listRoles('legacy')).toEqual([{ rolname: 'legacy' }]);
});

/** Runs `work`, which fails as if it were killed after the first statement that begins with `start`. */
async function killAfter(start: string, work: () => Promise<unknown>): Promise<void> {
  const { runInSession } = sessions;
  const spy = vi.spyOn(sessions, 'runInSession').mockImplementation((to, options, use) =>
    runInSession(to, options, ({ query }) =>
      use({
        query: async (text, values) => {
          const rows = await query(text, values);
          if (text.startsWith(start)) throw new Error('killed');
          return rows;
        },
      }),
    ),
  );
  await expect(work().finally(() => spy.mockRestore())).rejects.toThrow('killed');
}

test('issuing and revoking can be repeated after a kill at each change', async () => {
  for (const start of ['create role "cart" ', 'create database', 'revoke', 'create role "cart.']) {
    await killAfter(start, () => request('cart'));
    expect(stored.get('database-cart')).toBe('cart');
  }
  await (
    await logIn(await issue('cart'))
  )('set role none; create table items ()');
  await expect(logIn(await issue('shop'), { database: 'cart' })).rejects.toMatchObject({ code: '42501' });
  for (const start of ['alter role', 'reassign', 'drop role']) {
    await killAfter(start, () => access.end(context, 'cart'));
    expect(stored.has('database-cart')).toBe(true);
  }
  expect(await access.end(context, 'cart')).toEqual({ kind: 'ended' });
  expect(await listRoles('cart')).toEqual([{ rolname: 'cart' }]);
  expect(await primary.query('table items', 'cart')).toEqual([]);
});

test('the logins in the data name their databases, and one is revoked without the others', async () => {
  const logins = access.logins as ApplicationLogins;
  const [first, second] = [await issue('stock', 'Warehouse'), await issue('stock')];
  const listOwn = async () =>
    (await logins.list(context)).filter(({ application }) => application === 'stock');
  const both = await listOwn();
  expect(both).toMatchObject([{ grant: 'Warehouse' }, { grant: 'Warehouse' }]);
  const revoked = both.filter(({ id }) => id === first.login);
  await logins.revoke(context, revoked);
  await logins.revoke(context, revoked);
  expect(await listOwn()).toMatchObject([{ id: second.login }]);
});

test('an application that stays in template1 does not keep others from getting a database', async () => {
  const squatter = await issue('squatter');
  // Older clusters let every role connect.
  await primary.query('grant connect on database template1 to public');
  await logIn(squatter, { database: 'template1' });
  expect(await request('newcomer')).toMatchObject({ kind: 'issued' });
  await expect(logIn(squatter, { database: 'template1' })).rejects.toThrow('permission denied');
});

test('a monitoring login reads statistics on every member, and no data', async () => {
  const issued = await access.issue(context, { name: 'exporter', prefix: null, days: 90, monitoring: true });
  if (issued.kind === 'refused') throw new Error(issued.because);
  const { user = '', password: secret = '' } = issued.files;
  const login = {
    ...issued,
    files: { ...issued.files, uri: `postgresql://${user}:${secret}@any/postgres?` },
  };
  await primary.query('create table private (id int)');
  const query = await logIn(login);
  expect(await query('select from pg_stat_replication where sent_lsn is not null')).toHaveLength(2);
  for (const text of ['select from private', 'create table public.more ()', 'select from pg_authid'])
    await expect(query(text), text).rejects.toMatchObject({ code: '42501' });
  await expect(logIn(login, { database: 'billing' })).rejects.toMatchObject({ code: '42501' });
  const readLag = async () =>
    (await logIn(login, { member: standby }))(
      'select from pg_stat_wal_receiver where flushed_lsn is not null',
    );
  await expect.poll(readLag).toHaveLength(1);
  expect(await (access.logins as ApplicationLogins).list(context)).toContainEqual({
    id: user,
    application: 'exporter',
    grant: '$monitoring',
  });
  expect(await access.end(context, 'exporter')).toEqual({ kind: 'ended' });
  expect(await listRoles('exporter')).toEqual([]);
});
