import { expect, test } from 'vitest';
import { newLoginKey } from './key-pair.js';
import { listPublicKeys } from './public-keys.js';

test('the public key is derived from a private key', async () => {
  const { privateKey, publicKey } = newLoginKey('operator');
  expect(await listPublicKeys({ kind: 'key', privateKey })).toEqual([
    publicKey.split(' ').slice(0, 2).join(' '),
  ]);
});

test('an invalid key is refused without being quoted', async () => {
  await expect(listPublicKeys({ kind: 'key', privateKey: 'hunter2' })).rejects.toThrow(
    /the key cannot be read/,
  );
  await expect(listPublicKeys({ kind: 'key', privateKey: 'hunter2' })).rejects.not.toThrow(/hunter2/);
});

test('a missing agent is named', async () => {
  const nowhere = { kind: 'agent', socket: '/nonexistent/agent.sock' } as const;
  await expect(listPublicKeys(nowhere)).rejects.toThrow('/nonexistent/agent.sock');
});

test('a public key cannot be used to log in', async () => {
  const { publicKey } = newLoginKey('operator');
  await expect(listPublicKeys({ kind: 'key', privateKey: publicKey })).rejects.toThrow(
    'this is a public key',
  );
});
