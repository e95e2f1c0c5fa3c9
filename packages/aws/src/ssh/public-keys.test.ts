import { expect, test } from 'vitest';
import { newLoginKey } from './key-pair.js';
import { publicKeysOf } from './public-keys.js';

test('the public key is derived from a private key', async () => {
  const { privateKey, publicKey } = newLoginKey('operator');
  expect(await publicKeysOf({ kind: 'key', privateKey })).toEqual([
    publicKey.split(' ').slice(0, 2).join(' '),
  ]);
});

test('an invalid key is refused without being quoted', async () => {
  await expect(publicKeysOf({ kind: 'key', privateKey: 'hunter2' })).rejects.toThrow(
    /the key cannot be read/,
  );
  await expect(publicKeysOf({ kind: 'key', privateKey: 'hunter2' })).rejects.not.toThrow(/hunter2/);
});

test('a missing agent is named', async () => {
  const nowhere = { kind: 'agent', socket: '/nonexistent/agent.sock' } as const;
  await expect(publicKeysOf(nowhere)).rejects.toThrow('/nonexistent/agent.sock');
});

test('a public key cannot be used to log in', async () => {
  const { publicKey } = newLoginKey('operator');
  await expect(publicKeysOf({ kind: 'key', privateKey: publicKey })).rejects.toThrow('this is a public key');
});
