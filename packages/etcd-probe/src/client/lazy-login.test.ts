import { expect, test } from 'vitest';
import { type FakeAnswer, fakeMember, type FakeMember } from '../test-support/fake-member.js';
import { createLazyLogin } from './lazy-login.js';

/** A fake member whose authentication can be enabled and disabled at run time. */
class Switched {
  isOn = false;
  logins = 0;
  readonly fake: FakeMember = fakeMember(({ path, headers }) => this.#answer(path, headers['authorization']));

  #answer(path: string, token: string | undefined): FakeAnswer {
    if (path === '/v3/auth/authenticate') {
      if (!this.isOn) {
        return { status: 400, json: { code: 9, message: 'etcdserver: authentication is not enabled' } };
      }
      this.logins += 1;
      return { json: { token: 'known' } };
    }
    return !this.isOn || token === 'known'
      ? { json: { header: { revision: '1' } } }
      : { status: 400, json: { code: 3, message: 'etcdserver: user name is empty' } };
  }
}

const root = { name: 'root', password: 'x' };

test('clients log in only once a member requires it, share one login, and stop when authentication is disabled', async () => {
  const member = new Switched();
  let asked = 0;
  const login = createLazyLogin(() => {
    asked += 1;
    return Promise.resolve(root);
  });
  const clients = [member.fake.client({ login }), member.fake.client({ login })];
  const readAll = () => Promise.all(clients.map((client) => client.readKey('a', 'serializable')));
  await readAll();
  expect([asked, clients[0]?.asks]).toEqual([0, undefined]);
  member.isOn = true;
  await readAll();
  await readAll();
  expect([asked, member.logins, clients[0]?.asks]).toEqual([1, 1, 'login']);
  member.isOn = false;
  await readAll();
  // With authentication disabled, a member ignores tokens and rejects logins.
  expect(member.logins).toBe(1);
});

test('without credentials, the member’s refusal is passed on', async () => {
  const member = new Switched();
  member.isOn = true;
  const client = member.fake.client({ login: createLazyLogin(() => Promise.resolve(null)) });
  await expect(client.readKey('a', 'serializable')).rejects.toThrow('user name is empty');
  expect(client.asks).toBeUndefined();
});
