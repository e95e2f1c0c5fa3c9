import { EC2Client } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { CredentialsWatch, credentialsExpiry } from './credentials-expiry.js';

const minute = 60_000;

/** Credentials that expire `lifeMs` after each fetch. */
function watch(lifeMs: number | null, now: () => number) {
  let fetched = 0;
  const credentials = () => {
    fetched += 1;
    const expiration = lifeMs === null ? {} : { expiration: new Date(now() + lifeMs) };
    return Promise.resolve({ accessKeyId: 'test', secretAccessKey: 'test', ...expiration });
  };
  const ec2 = new EC2Client({ region: 'us-east-1', credentials });
  return { watch: new CredentialsWatch(ec2, now), fetched: () => fetched };
}

test('an IAM user’s keys never expire', async () => {
  expect(await watch(null, () => Date.now()).watch.end()).toBe('never');
});

test('long-lived credentials are fetched once', async () => {
  const now = Date.now();
  const seen = watch(60 * minute, () => now);
  expect(await seen.watch.end()).toBe(now + 60 * minute);
  expect(await seen.watch.end()).toBe(now + 60 * minute);
  expect(seen.fetched()).toBe(1);
});

test('credentials are refreshed well before they expire', async () => {
  let now = Date.now();
  const seen = watch(60 * minute, () => now);
  await seen.watch.end();
  now += 45 * minute;
  expect(await seen.watch.end()).toBe(now + 60 * minute);
  expect(seen.fetched()).toBe(2);
});

test('credentials that cannot be refreshed are not fetched for every observation', async () => {
  const end = Date.now() + 10 * minute;
  let now = end - 10 * minute;
  let fetched = 0;
  const credentials = () => {
    fetched += 1;
    return Promise.resolve({ accessKeyId: 'test', secretAccessKey: 'test', expiration: new Date(end) });
  };
  const seen = new CredentialsWatch(new EC2Client({ region: 'us-east-1', credentials }), () => now);
  for (let look = 0; look < 30; look += 1) {
    expect(await seen.end()).toBe(end);
    now += 1_000;
  }
  expect(fetched).toBeLessThanOrEqual(3);
});

test.each([
  ['keys of a user', null, 'never'],
  ['a session that lasts', () => 61, 'never'],
  ['a session that its source renews', (fetched: number) => 30 + fetched, 'never'],
  ['a session that is not renewed', () => 30, 30],
] as const)('the effective expiry of %s', async (_whose, minutes, end) => {
  const now = Date.now();
  let fetched = 0;
  const credentials = () => {
    fetched += 1;
    const expiration = minutes === null ? {} : { expiration: new Date(now + minutes(fetched) * minute) };
    return Promise.resolve({ accessKeyId: 'test', secretAccessKey: 'test', ...expiration });
  };
  const ec2 = new EC2Client({ region: 'us-east-1', credentials });
  const seen = await credentialsExpiry(ec2, { now, neededMs: 60 * minute });
  expect(seen).toBe(end === 'never' ? end : now + end * minute);
});

/** Credentials of `aws login`, as the SDK marks them. */
const ofLogin = (end: number) => ({
  accessKeyId: 'test',
  secretAccessKey: 'test',
  expiration: new Date(end),
  $source: { CREDENTIALS_PROFILE_LOGIN: 'AC', CREDENTIALS_LOGIN: 'AD' } as const,
});

test('aws login credentials do not count as expiring until their refresh has failed', async () => {
  const start = Date.now();
  const end = start + 15 * minute;
  const ec2 = new EC2Client({ region: 'us-east-1', credentials: () => Promise.resolve(ofLogin(end)) });
  const seenAt = (now: number) =>
    Promise.all([
      new CredentialsWatch(ec2, () => now).end(),
      credentialsExpiry(ec2, { now, neededMs: 60 * minute }),
    ]);
  expect(await seenAt(start)).toEqual(['never', 'never']);
  expect(await seenAt(end - 6 * minute)).toEqual(['never', 'never']);
  expect(await seenAt(end - 4 * minute)).toEqual([end, end]);
});

test('a role with 15-minute sessions does not count as expiring once it has been assumed again', async () => {
  const started = Date.now();
  let now = started;
  const seen = watch(15 * minute, () => now);
  await seen.watch.end();
  for (now += minute; now < started + 30 * minute; now += minute / 3)
    expect(await seen.watch.end()).toBe('never');
});
