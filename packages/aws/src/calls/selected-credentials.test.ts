import { expect, test } from 'vitest';
import { selectedCredentials, credentialsNotice, variablesFor } from './selected-credentials.js';

const keys = { AWS_ACCESS_KEY_ID: 'AKIA1', AWS_SECRET_ACCESS_KEY: 'secret' };

test('on AWS a profile takes precedence over access keys, which are hidden from Terraform with a notice', () => {
  const meant = selectedCredentials({ ...keys, AWS_PROFILE: 'work' });
  expect(meant).toEqual({ kind: 'profile', name: 'work', passedOver: 'AKIA1' });
  expect(variablesFor(meant)).toEqual({
    AWS_ACCESS_KEY_ID: '',
    AWS_SECRET_ACCESS_KEY: '',
    AWS_SESSION_TOKEN: '',
  });
  expect(credentialsNotice(meant)).toContain('profile work of AWS_PROFILE is used, not the access key AKIA1');
});

test('with a custom endpoint, access keys take precedence over the profile', () => {
  const meant = selectedCredentials({
    ...keys,
    AWS_PROFILE: 'work',
    AWS_ENDPOINT_URL: 'http://127.0.0.1:4566',
  });
  expect(meant).toEqual({
    kind: 'keys',
    credentials: { accessKeyId: 'AKIA1', secretAccessKey: 'secret' },
    passedOver: 'work',
  });
  expect(variablesFor(meant)).toEqual({ AWS_PROFILE: '', AWS_DEFAULT_PROFILE: '' });
  expect(credentialsNotice(meant)).toBeNull();
});

test('a single source needs no notice and no overrides', () => {
  const alone = [
    selectedCredentials(keys),
    selectedCredentials({ AWS_PROFILE: 'work' }),
    selectedCredentials({}),
  ];
  expect(alone.map(({ kind }) => kind)).toEqual(['keys', 'profile', 'search']);
  expect(alone.map((one) => credentialsNotice(one))).toEqual([null, null, null]);
  expect(alone.map((one) => variablesFor(one))).toEqual([{}, {}, {}]);
});

test('an incomplete or empty pair of keys is ignored', () => {
  const half = { AWS_ACCESS_KEY_ID: 'AKIA1', AWS_SECRET_ACCESS_KEY: '', AWS_PROFILE: 'work' };
  expect(selectedCredentials(half)).toEqual({ kind: 'profile', name: 'work', passedOver: null });
});

test('session credentials keep their token and expiry', () => {
  const session = { ...keys, AWS_SESSION_TOKEN: 'token', AWS_CREDENTIAL_EXPIRATION: '2026-01-02T03:04:05Z' };
  expect(selectedCredentials(session)).toMatchObject({
    credentials: { sessionToken: 'token', expiration: new Date('2026-01-02T03:04:05Z') },
  });
});

test('carriage returns from a Windows env file are ignored', () => {
  const session = { ...keys, AWS_SESSION_TOKEN: 'token', AWS_CREDENTIAL_EXPIRATION: '2026-01-02T03:04:05Z' };
  const saved = Object.fromEntries(Object.entries(session).map(([name, value]) => [name, `${value}\r`]));
  expect(selectedCredentials(saved)).toEqual(selectedCredentials(session));
});
