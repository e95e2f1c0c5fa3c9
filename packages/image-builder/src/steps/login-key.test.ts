import { expect, test } from 'vitest';
import { loginKey } from './login-key.js';

const pair = (bytes: number) => ({
  privateKey: '',
  publicKey: `ssh-ed25519 ${Buffer.alloc(bytes).toString('base64')} test`,
});

test('a key pair that is one byte short is regenerated', () => {
  const drawn = [pair(50), pair(50), pair(51)];
  expect(loginKey('test', () => drawn.shift() ?? pair(0))).toEqual(pair(51));
});

test('the number of attempts is limited', () => {
  expect(() => loginKey('test', () => pair(50))).toThrow('could not generate a valid key pair in 8 attempts');
});

test('the returned key always has the right length', () => {
  for (let count = 0; count < 300; count += 1) {
    const [type, blob = ''] = loginKey('test').publicKey.split(' ');
    expect([type, Buffer.from(blob, 'base64').length]).toEqual(['ssh-ed25519', 51]);
  }
});
