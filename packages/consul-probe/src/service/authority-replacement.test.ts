import { consulAccess } from '../access/consul-access.js';
import type { ServerNamed } from '../access/secrets.js';
import { beforeAll, expect, test } from 'vitest';
import { CommandFailed } from '@moult/service';
import { accepts, CertifiedCluster, now, replacement, Store } from '../test-support/certified-cluster.js';
import { description } from '../test-support/layout.js';
import { consul } from './consul-for-clients.js';
import { certificatesFrom } from './server-certificates.js';

const { nodes } = description;
const { servers: told, operators: own } = consulAccess.secretNames;

let made: { readonly servers: Store; readonly operators: Store };
beforeAll(async () => {
  made = { servers: new Store(), operators: new Store() };
  const servers: readonly ServerNamed[] = nodes;
  await consulAccess.ensureSecrets(made, { servers, mode: 'deny' }, certificatesFrom(now, 'prod'));
});

/** A cluster with an application whose access record predates the field for the issuing CA. */
async function cluster(): Promise<CertifiedCluster> {
  const there = new CertifiedCluster(made);
  await there.issue();
  const kept = { name: 'shop', prefix: 'shop/', ends: null };
  there.operators.versions.set(own.application('shop'), [JSON.stringify(kept)]);
  there.issued = 0;
  return there;
}

const keyOf = (authority: string): string =>
  /-----BEGIN PRIVATE KEY-----\n([^-]+)/.exec(authority)?.[1]?.replaceAll('\n', '') ?? '';

/** The names of the secrets that contain a CA's key, in their current or an earlier version. */
const placesOf = (key: string, { versions }: Store): readonly string[] =>
  [...versions].flatMap(([name, texts]) =>
    texts.some((text) => text.replaceAll(/\n|\\n/g, '').includes(key)) ? [name] : [],
  );

// Safety rule: if servers rejected each other's certificates during a CA rotation, the cluster would lose its leader.
test('the new CA signs at the end, and no connection is refused during the rotation', async () => {
  const there = await cluster();
  await there.replace('forward');
  expect([...there.refused]).toEqual([]);
  // The application needs new files only once during the rotation.
  expect(there.issued).toBe(1);
  const [old, signing] = [made.operators.get(own.authority), there.operators.get(own.authority)];
  expect(there.servers.get(told.authority)).toBe(signing.slice(signing.indexOf('-----BEGIN CERTIFICATE')));
  expect(await there.operators.list()).toEqual([own.application('shop'), ...(await made.operators.list())]);
  const stranger = { trusts: '', shows: made.servers.get(told.pair('consul-1')) };
  expect(accepts(there.has.get('consul-2') ?? stranger, stranger)).toBe(false);
  expect(placesOf(keyOf(signing), there.operators)).toEqual([own.authority]);
  expect(placesOf(keyOf(old), made.operators)).toEqual([own.authority]);
  expect(placesOf(keyOf(old), there.operators)).toEqual([]);
});

test('after a kill at any write the rotation completes, and the old key is gone', async () => {
  const whole = await cluster();
  await whole.replace('forward');
  expect(whole.writes).toBeGreaterThan(8);
  for (let write = 1; write <= whole.writes; write += 1) {
    const there = await cluster();
    await there.killed(write, 'forward');
    expect([...there.refused], `killed at write ${String(write)}`).toEqual([]);
    const left = placesOf(keyOf(made.operators.get(own.authority)), there.operators);
    expect([left, await there.operators.list()]).toEqual([[], await whole.operators.list()]);
  }
}, 60_000);

test('after a kill at any write it can be rolled back, until the old key is being removed', async () => {
  const whole = await cluster();
  await whole.replace('forward');
  const ends: string[] = [];
  for (let write = 1; write <= whole.writes; write += 1) {
    const there = await cluster();
    await there.killed(write, 'back', () => there.issue());
    expect([...there.refused], `killed at write ${String(write)}`).toEqual([]);
    expect(await there.operators.list()).toEqual(await whole.operators.list());
    const isOld = there.operators.get(own.authority) === made.operators.get(own.authority);
    const trusted = there.servers.get(told.authority) === made.servers.get(told.authority);
    expect(trusted).toBe(isOld);
    ends.push(isOld ? 'old' : 'new');
  }
  const removing = ends.indexOf('new');
  expect(ends.slice(removing)).toEqual(['new', 'new', 'new']);
}, 60_000);

test('after a rollback it can start again', async () => {
  const there = await cluster();
  await there.killed(5, 'back');
  there.killedAt = Infinity;
  await there.replace('forward');
  expect([...there.refused]).toEqual([]);
  expect(there.operators.get(own.authority)).not.toBe(made.operators.get(own.authority));
});

test('the check can fail: skipping a round breaks the cluster', async () => {
  const there = await cluster();
  for (const step of [
    { from: null, to: 'authority-trusted' },
    { from: 'authority-signs', to: 'authority-certified' },
  ])
    await replacement.write(there.secrets, step, there.place).catch(() => undefined);
  expect([...there.refused].join()).toContain('refuses');
});

// Safety rule: the rotation must not continue while an application has only credentials from the old CA, because it would be locked out.
test('no round starts that would lock an application out, unless its access is revoked', async () => {
  const there = await cluster();
  const write = (from: string | null, to: string): Promise<string> =>
    replacement.write(there.secrets, { from, to }, there.place);
  expect(await write(null, 'authority-trusted')).toBe('changed');
  expect(await write('authority-trusted', 'authority-signs')).toBe('unchanged');
  await consulAccess.keep(there.operators, { name: 'orders', prefix: 'orders/', ends: null });
  const check = (from: string, to: string): Promise<unknown> =>
    replacement.check?.(there.secrets, { from, to }, there.place).catch((error: unknown) => error) ??
    Promise.resolve();
  for (const [from, to] of [
    ['authority-signs', 'authority-certified'],
    ['authority-certified', 'authority-alone'],
  ] as const) {
    const refused = await check(from, to);
    expect(refused).toBeInstanceOf(CommandFailed);
    expect(refused).toMatchObject({ exitCode: 4, next: 'npx infra-v3 access issue orders' });
    expect(String(refused)).toContain('would be locked out: orders, shop.');
  }
  // Although the CA rotation cannot go forward without locking applications out, it may still be rolled back.
  expect(await check('authority-signs', 'authority-trusted')).toBeUndefined();
  await there.issue();
  await consulAccess.forget(there.operators, 'orders');
  expect(await check('authority-signs', 'authority-certified')).toBeUndefined();
  // During a rollback, an application with credentials from the new CA must get new ones before the servers stop trusting that CA.
  expect(await write('authority-signs', 'authority-trusted')).toBe('unchanged');
  expect(String(await check('authority-trusted', 'authority-undone'))).toContain('shop');
});

test('an operator who cannot read the keys is refused before anything is written', async () => {
  const there = await cluster();
  const place = { ...there.place, operators: () => Promise.resolve(undefined) };
  const begun = replacement.check?.(there.secrets, { from: null, to: 'authority-trusted' }, place);
  await expect(begun).rejects.toThrow('You may not read below /moult/prod/consul-access');
  expect(there.writes).toBe(0);
});

test('no secret outgrows a standard parameter of 4 KB', async () => {
  const there = await cluster();
  await there.replace('forward');
  let longest = 0;
  const again = new CertifiedCluster({ servers: there.servers, operators: there.operators });
  const measure = (store: Store): void => {
    const { onWrite } = store;
    store.onWrite = () => {
      for (const texts of store.versions.values())
        longest = Math.max(longest, Buffer.byteLength(texts.at(-1) ?? ''));
      onWrite();
    };
  };
  for (const store of [again.servers, again.operators]) measure(store);
  await again.replace('forward');
  expect(longest).toBeGreaterThan(1_500);
  expect(longest).toBeLessThan(4_096);
});

test('the stages have their own command, and an unknown stage is an error', () => {
  expect(consul.rotations?.['authority']?.next(null, 'forward')).toBe('authority-trusted');
  expect(() => replacement.next('authority-other', 'forward')).toThrow('a newer version of Moult');
});
