import { silenceOf } from '@moult/member-probe/internal';
import { expect, test } from 'vitest';
import { codes, refusalOf } from './refusal.js';

const asked = { member: 'db-3', question: 'its status' };
const noQuorum = 'Unable to perform authentication: Cannot achieve consistency level LOCAL_QUORUM';

test.each([
  { name: 'AuthenticationError', message: noQuorum },
  { name: 'ResponseError', message: noQuorum, code: codes.unauthorized },
])('a member that cannot achieve a consistency level has no quorum: $name', (error) => {
  const silence = silenceOf(refusalOf(asked, error));
  expect(silence.problems).toEqual([{ kind: 'no-quorum', message: `it has no quorum: "${noQuorum}"` }]);
  expect(silence.heard).toBeUndefined();
});

test('a wrong password is no lost quorum', () => {
  const error = { name: 'AuthenticationError', message: 'Provided username and/or password are incorrect' };
  expect(silenceOf(refusalOf(asked, error))).toEqual({
    kind: 'silent',
    because: expect.any(String) as string,
    heard: 'no-rights',
  });
});
