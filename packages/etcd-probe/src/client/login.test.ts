import { reasonOf } from '@moult/member-probe/internal';
import { describe, expect, it } from 'vitest';
import { fakeMember, type FakeAnswer, type FakeMember } from '../test-support/fake-member.js';
import type { EtcdClient } from './client.js';
import { newLogin } from './login.js';

const credentials = { name: 'root', password: 'hunter2' };

/** A fake member that accepts the known tokens and issues numbered ones. */
function member(
  known: Set<string>,
  label = 'fake',
): { readonly fake: FakeMember; readonly logins: () => number } {
  let given = 0;
  const fake = fakeMember(
    ({ path, headers, body }) => {
      if (path === '/v3/auth/authenticate') {
        if (body !== JSON.stringify(credentials)) {
          return {
            status: 400,
            json: { code: 3, message: 'etcdserver: authentication failed, invalid user ID or password' },
          };
        }
        given += 1;
        known.add(`token-${String(given)}`);
        return { json: { token: `token-${String(given)}` } };
      }
      return known.has(headers['authorization'] ?? '')
        ? { json: { header: { revision: '1' } } }
        : { status: 401, json: { code: 16, message: 'etcdserver: invalid auth token' } };
    },
    undefined,
    label,
  );
  return { fake, logins: () => given };
}

/** Reads a key and returns the error message, if any. */
const reading = (client: EtcdClient): Promise<string> =>
  client.readKey('a', 'serializable').then(
    () => 'read',
    (error: unknown) => reasonOf(error),
  );

describe('a login', () => {
  it('happens once for concurrent requests, and serves every client', async () => {
    const { fake, logins } = member(new Set());
    const login = newLogin(credentials);
    const [one, other] = [fake.client({ login }), fake.client({ login })];
    await Promise.all([
      one.readKey('a', 'serializable'),
      one.readKey('b', 'serializable'),
      other.readKey('c', 'serializable'),
    ]);
    expect(logins()).toBe(1);
  });

  it('is repeated if a member has forgotten the token, and the request is retried', async () => {
    const known = new Set<string>();
    const { fake, logins } = member(known);
    const client = fake.client({ login: newLogin(credentials) });
    await client.readKey('a', 'serializable');
    known.clear();
    await client.readKey('a', 'serializable');
    expect(logins()).toBe(2);
  });

  it('that fails gives a message without the password, and is not cached', async () => {
    const { fake } = member(new Set());
    const login = newLogin({ name: 'root', password: 'guessed-wrong' });
    const asked = fake.client({ login }).readKey('a', 'serializable');
    await expect(asked).rejects.toThrow(
      'fake: root cannot log in: etcdserver: authentication failed, invalid user ID or password (/v3/auth/authenticate)',
    );
    const error: unknown = await fake
      .client({ login })
      .readKey('a', 'serializable')
      .catch((one: unknown) => one);
    expect(JSON.stringify(error) + String((error as Error).stack)).not.toContain('guessed-wrong');
    expect(JSON.stringify(login)).not.toContain('guessed-wrong');
  });

  it('tries the next password only if the first one is wrong', async () => {
    const { fake, logins } = member(new Set());
    const asked = (first: string, nextPassword: string): Promise<string> =>
      reading(fake.client({ login: newLogin({ name: 'root', password: first, nextPassword }) }));
    expect(await asked('before', 'hunter2')).toBe('read');
    expect(await asked('hunter2', 'after')).toBe('read');
    expect(logins()).toBe(2);
    expect(await asked('before', 'after')).toContain('root cannot log in');
  });

  it('through a member that is down fails only there, and the other clients log in through their own', async () => {
    const known = new Set<string>();
    const login = newLogin(credentials);
    const down = fakeMember(() => Promise.reject(new Error('connect ECONNREFUSED')));
    const [one, other] = [member(known, 'b'), member(known, 'c')];
    const clients = [down, one.fake, other.fake].map((fake) => fake.client({ login }));
    for (const observation of ['first', 'second']) {
      const said = await Promise.all(clients.map(reading));
      expect(said, observation).toEqual(['connect ECONNREFUSED (/v3/kv/range)', 'read', 'read']);
    }
    expect(one.logins() + other.logins()).toBe(2);
  });

  it('through a frozen member does not use up the other clients’ deadlines', async () => {
    const login = newLogin(credentials, { sharedWaitMs: 20 });
    const frozen = fakeMember(() => new Promise(() => undefined));
    const { fake } = member(new Set(), 'b');
    const clients = [frozen.client({ login, deadlineMs: 300 }), fake.client({ login, deadlineMs: 30_000 })];
    expect(await Promise.all(clients.map(reading))).toEqual(['no answer within 300 ms (login)', 'read']);
  });

  it('that outlasts its request serves the next one, and the expired request is never sent', async () => {
    const paths: string[] = [];
    let finish = (): void => undefined;
    const slow = (): FakeMember =>
      fakeMember(({ path, signal }) => {
        paths.push(path);
        if (path !== '/v3/auth/authenticate') return { json: { header: { revision: '1' } } };
        return new Promise((resolve, reject) => {
          finish = () => resolve({ json: { token: 'token' } });
          signal.addEventListener('abort', () => reject(new Error('aborted')));
        });
      });
    const login = newLogin(credentials, { sharedWaitMs: 1 });
    for (const observation of ['first', 'second'])
      expect(await reading(slow().client({ login, deadlineMs: 20 })), observation).toContain('no answer');
    finish();
    expect(await reading(slow().client({ login }))).toBe('read');
    expect(paths).toEqual(['/v3/auth/authenticate', '/v3/kv/range']);
  });

  it.each<[string, FakeAnswer, number | null]>([
    ['a leader that changes', { status: 503, json: { code: 14, message: 'etcdserver: leader changed' } }, 14],
    [
      'access control that is off, whose own code is that of "not leader"',
      { status: 400, json: { code: 9, message: 'etcdserver: authentication is not enabled' } },
      7,
    ],
    ['a proxy’s error page, which is not quoted', { status: 502, text: 'hunter2' }, null],
  ])('that is refused keeps the error code: %s', async (_, answer, code) => {
    const client = fakeMember(() => answer).client({ login: newLogin(credentials) });
    const error: unknown = await client.readKey('a', 'serializable').catch((one: unknown) => one);
    expect(error).toMatchObject({ name: 'EtcdRefused', code });
    expect(String(error)).not.toContain('hunter2');
  });
});
