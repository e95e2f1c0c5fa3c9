import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pollUntil } from '@moult/member-fixture';
import type { ClusterConnection } from '@moult/service';
import { MongoClient } from 'mongodb';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { memberOf, port } from '../client/connect.js';
import { keyValueOf } from '../client/keys.js';
import { acknowledged } from '../client/member.js';
import { hello } from '../client/primary.js';
import { memorySecrets } from '../test-support/memory-secrets.js';
import { ReplicaSet } from '../test-support/replica-set.js';
import { access } from './access.js';
import { adoption } from './adoption.js';
import { initialize } from './initialize.js';

describe('a new replica set of five', () => {
  let set: ReplicaSet;
  beforeAll(async () => {
    set = await ReplicaSet.create('7.0.34', { count: 5 });
  });
  afterAll(() => set[Symbol.asyncDispose]());

  it('is not changed by initializing it again', async () => {
    const { primary } = await set.roles();
    const state = async () =>
      [
        (await set.run(primary, { replSetGetConfig: 1 }))['config'],
        (await set.run(primary, { usersInfo: 1 }))['users'],
      ] as unknown[];
    const before = await state();
    await initialize(set.connection, set.layout);
    expect(await state()).toEqual(before);
  });

  it.each([
    ['anonymous', 'moult', { find: 'keys' }],
    ['moult', 'shop', { find: 'items' }],
    ['moult', 'local', { find: 'oplog.rs' }],
    ['moult', 'admin', { setFeatureCompatibilityVersion: '7.0', confirm: true }],
    ['moult', 'admin', { createUser: 'other', pwd: 'other', roles: [] }],
    ['moult-finalize', 'shop', { find: 'items' }],
  ] as const)('denies %s on %s: %j', async (user, database, send) => {
    const member = memberOf(set.connection, (await set.roles()).primary, user);
    await expect(member.run({ database, send, reply: acknowledged })).rejects.toMatchObject({
      heard: 'no-rights',
    });
  });

  it('reports a wrong password as denied access, and a wrong certificate as unreachable', async () => {
    const observe = async (change: Partial<ClusterConnection>) =>
      memberOf({ ...set.connection, ...change }, 'mongodb-0').run({ send: { ping: 1 }, reply: acknowledged });
    const secrets = () => Promise.resolve(new Map([...set.secrets, ['password-moult', 'wrong']]));
    await expect(observe({ secrets })).rejects.toMatchObject({ heard: 'no-rights' });
    const forward = () => set.connection.forward('mongodb-1', port);
    await expect(observe({ forward })).rejects.toThrow(/does not match certificate/);
  });

  it('stores test values, which each member reads from its own copy', async () => {
    const { primary, secondaries } = await set.roles();
    const on = (node: string) => keyValueOf(memberOf(set.connection, node));
    await expect(on(secondaries[0]).write('a', '$1')).rejects.toMatchObject({ code: 10_107 });
    await on(primary).write('a', '$1');
    const values = new Map(Object.entries({ a: '$1', b: '2' }));
    await expect.poll(() => on(secondaries[0]).missing(values)).toEqual(['b']);
    await on(primary).delete('a');
    expect(await on(primary).missing(values)).toEqual(['a', 'b']);
  });

  it('gives an application its own database, until that is revoked', async () => {
    const stores = { secrets: memorySecrets(set.secrets), operators: memorySecrets() };
    const context = { ...stores, description: set.layout, reach: set.connection, now: Date.now() };
    const wanted = { name: 'billing', prefix: null, days: 90 };
    expect((await access.issue(context, { ...wanted, prefix: 'Admin' })).kind).toBe('refused');
    const issued = await access.issue(context, wanted);
    if (issued.kind !== 'issued') throw new Error(issued.because);
    const folder = await mkdtemp(join(tmpdir(), 'moult-test-access-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    await writeFile(join(folder, 'ca.pem'), issued.files['ca.pem'] ?? '');
    await using client = new MongoClient(issued.files['uri'] ?? '', { tlsCAFile: join(folder, 'ca.pem') });
    await client.db().collection('invoices').insertOne({ total: 1 });
    await expect(client.db('moult').collection('keys').findOne()).rejects.toMatchObject({ code: 13 });
    expect(await access.list(stores.operators)).toMatchObject([{ name: 'billing' }]);
    const recorded: string[] = [];
    const recordRevocation = (logins: readonly string[]) => Promise.resolve(void recorded.push(...logins));
    expect(await access.end({ ...context, recordRevocation }, 'billing')).toEqual({ kind: 'ended' });
    expect(recorded).toEqual([issued.login]);
    await expect(client.db().collection('invoices').findOne()).rejects.toMatchObject({ code: 13 });
    expect(await access.list(stores.operators)).toEqual([]);
  });

  it('gives monitoring the statistics, and no data', async () => {
    const stores = { secrets: memorySecrets(set.secrets), operators: memorySecrets() };
    const context = { ...stores, description: set.layout, reach: set.connection, now: Date.now() };
    const issued = await access.issue(context, {
      name: 'exporter',
      prefix: null,
      days: 90,
      monitoring: true,
    });
    if (issued.kind !== 'issued') throw new Error(issued.because);
    await using client = new MongoClient(issued.files['uri'] ?? '', { ca: issued.files['ca.pem'] ?? '' });
    expect((await client.db('admin').command({ replSetGetStatus: 1 }))['members']).toHaveLength(5);
    expect(await client.db('admin').command({ getDiagnosticData: 1 })).toMatchObject({ ok: 1 });
    for (const [database, collection] of [
      ['billing', 'invoices'],
      ['local', 'oplog.rs'],
    ] as const)
      await expect(client.db(database).collection(collection).findOne()).rejects.toMatchObject({ code: 13 });
    await expect(client.db().collection('more').insertOne({})).rejects.toMatchObject({ code: 13 });
    expect((await access.issue(context, { name: 'exporter', prefix: null, days: 90 })).kind).toBe('issued');
  });

  it('can be adopted, unless a member is outside the instances', async () => {
    const adopted = (nodes: readonly string[]): ClusterConnection => ({
      ...set.connection,
      nodes,
      adopted: {
        login: { user: 'moult', secret: set.secrets.get('password-moult') ?? '' },
        endpoint: (node) =>
          Promise.resolve({
            address: { scheme: 'https', host: set.address(node), port },
            dial: () => set.dial(node),
            tls: { ca: set.secrets.get('ca') ?? '' },
          }),
      },
    });
    await set.settled();
    expect(await adoption.memberName(adopted(set.nodes), 'mongodb-3')).toBe('mongodb-3');
    const { members, problems } = await adoption.health(adopted(set.nodes));
    expect(problems).toEqual([]);
    expect(members.filter(({ role }) => role === 'leader')).toHaveLength(1);
    expect((await adoption.health(adopted(set.nodes.slice(1)))).problems).toEqual([
      expect.stringContaining('mongodb-0'),
    ]);
  });

  it('is not initiated a second time on a member without data', async () => {
    const { primary, secondaries } = await set.roles();
    const [empty] = secondaries;
    // Point the member's configuration entry at an unused port, so that the other members do not send it the replica set configuration
    // again.
    await set.reconfigure(empty, { host: `${set.address(empty)}:1` });
    await set.stop(empty);
    await set.eraseData(empty);
    await set.start(empty, '7.0.34');
    const ask = () => memberOf(set.connection, empty, 'anonymous').run(hello);
    await pollUntil('its start', () => ask().catch(() => null));
    const nodes = [empty, primary].map((name) => ({ name, zone: 'a', serviceAddress: set.address(name) }));
    await initialize(set.connection, { ...set.layout, nodes });
    expect((await ask()).setName).toBeUndefined();
  });
});
