import { expect, test } from 'vitest';
import { tryLogin } from './try-login.js';

test('only a recognized error counts as a rejected login', async () => {
  const wrongPassword = new Error('wrong password');
  const isRejection = (error: unknown) => error === wrongPassword;
  expect(await tryLogin(Promise.resolve(), isRejection)).toBe(true);
  expect(await tryLogin(Promise.reject(wrongPassword), isRejection)).toBe(false);
  await expect(tryLogin(Promise.reject(new Error('timeout')), isRejection)).rejects.toThrow('timeout');
});
