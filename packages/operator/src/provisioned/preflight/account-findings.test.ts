import { expect, test } from 'vitest';
import { runCheck } from './account-findings.js';

test.each([
  ['AuthFailure', 'refused'],
  ['UnauthorizedOperation', 'warning'],
])('a check that fails with %s has the state %s', async (name, state) => {
  const error = Object.assign(new Error('no'), { name });
  expect(await runCheck('key pair', () => Promise.reject(error))).toMatchObject({ state });
});
