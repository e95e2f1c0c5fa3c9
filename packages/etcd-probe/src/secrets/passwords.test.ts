import { expect, test } from 'vitest';
import { MemorySecrets } from '../test-support/memory-secrets.js';
import { credentialsOf, renewPassword, unfinishedPasswords } from './passwords.js';

const before = new Map([
  ['root-password', 'old'],
  ['operator-password', 'of people'],
]);

// Safety rule: if neither stored password were etcd's, root's password could never be changed again.
test('after a kill at any write, one stored password is valid, and the next attempt leaves only one', async () => {
  for (let killedAt = 1; killedAt <= 5; killedAt += 1) {
    const secrets = new MemorySecrets(before);
    const given: string[] = ['old'];
    let steps = 0;
    const step = (): void => {
      steps += 1;
      const login = credentialsOf('root', secrets.kept);
      expect([login?.password, login?.nextPassword]).toContain(given.at(-1));
      if (steps === killedAt) throw new Error('killed');
    };
    secrets.onWrite = step;
    const renew = (): Promise<void> =>
      renewPassword(secrets, 'root', (password) => {
        given.push(password);
        return Promise.resolve().then(step);
      });
    await (killedAt === 5 ? renew() : expect(renew()).rejects.toThrow('killed'));
    // The third write completes the rotation, so a later kill leaves nothing unfinished.
    expect(unfinishedPasswords(secrets.kept)).toEqual(killedAt < 3 ? ['root'] : []);
    if (killedAt < 3) await renew();
    expect(credentialsOf('root', secrets.kept)).toEqual({ name: 'root', password: given.at(-1) });
    expect(new Set(given).size).toBe(2);
    expect(credentialsOf('operator', secrets.kept)).toEqual({ name: 'operator', password: 'of people' });
  }
});

test('every rotation sets a new password, even after one that was killed at its end', async () => {
  const secrets = new MemorySecrets(before);
  const given = new Set<string>();
  const renew = (): Promise<void> =>
    renewPassword(secrets, 'operator', (password) => Promise.resolve(void given.add(password)));
  await renew();
  secrets.kept.set('operator-password-next', secrets.kept.get('operator-password') ?? '');
  await renew();
  await renew();
  expect(given.size).toBe(3);
});
