import { EC2Client } from '@aws-sdk/client-ec2';
import { expect, test } from 'vitest';
import { CredentialsWatch, readCredentialsExpiry } from './credentials-expiry.js';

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

/** Observes once a minute, starting a minute after the first fetch, and returns the results. */
async function observeFor(minutes: number, source: (now: number, start: number) => number | Error) {
  const start = Date.now();
  let now = start;
  let fetched = 0;
  const credentials = () => {
    fetched += 1;
    const end = source(now, start);
    const keys = { accessKeyId: 'test', secretAccessKey: 'test' };
    return end instanceof Error
      ? Promise.reject(end)
      : Promise.resolve({ ...keys, expiration: new Date(end) });
  };
  const ec2 = new EC2Client({ region: 'us-east-1', credentials });
  await ec2.config.credentials();
  const seen = new CredentialsWatch(ec2, () => now);
  const ends: (number | 'never')[] = [];
  while (ends.length < minutes) {
    now += minute;
    const end = await seen.end();
    ends.push(end === 'never' ? end : (end - start) / minute);
  }
  return { ends, fetched };
}

test('renewable one-hour credentials count as lasting for four hours, with a renewal every five minutes', async () => {
  const { ends, fetched } = await observeFor(240, (now) => now + 60 * minute);
  expect(new Set(ends)).toEqual(new Set(['never']));
  expect(fetched).toBe(1 + 240 / 5);
});

test.each([
  ['fails', () => new Error('the SSO session has expired')],
  ['does not extend the expiry', (start: number) => start + 66 * minute],
])('credentials expire while their renewal %s, and last again once it works', async (_, broken) => {
  const { ends } = await observeFor(21, (now, start) =>
    now > start + 6 * minute && now <= start + 20 * minute ? broken(start) : now + 60 * minute,
  );
  expect(ends).toEqual([...Array<string>(10).fill('never'), ...Array<number>(10).fill(66), 'never']);
});

test('a renewal within the second of the last one is repeated, because its expiry is the same', async () => {
  const now = Date.now();
  let fetched = 0;
  const credentials = () => {
    fetched += 1;
    const expiration = new Date(now + 60 * minute + (fetched > 2 ? 1_000 : 0));
    return Promise.resolve({ accessKeyId: `key-${String(fetched)}`, secretAccessKey: 'test', expiration });
  };
  const ec2 = new EC2Client({ region: 'us-east-1', credentials });
  expect(await new CredentialsWatch(ec2, () => now).end()).toBe('never');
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
  for (let observation = 0; observation < 30; observation += 1) {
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
  const seen = await readCredentialsExpiry(ec2, { now, neededMs: 60 * minute });
  expect(seen).toBe(end === 'never' ? end : now + end * minute);
});

test.each([
  ['aws login', { CREDENTIALS_PROFILE_LOGIN: 'AC', CREDENTIALS_LOGIN: 'AD' }],
  ['instance role', { CREDENTIALS_IMDS: '0' }],
  ['container role', { CREDENTIALS_HTTP: 'z' }],
] as const)('%s credentials do not count as expiring until their refresh has failed', async (_, $source) => {
  const start = Date.now();
  const end = start + 15 * minute;
  const credentials = { accessKeyId: 'test', secretAccessKey: 'test', expiration: new Date(end), $source };
  const ec2 = new EC2Client({ region: 'us-east-1', credentials: () => Promise.resolve(credentials) });
  const seenAt = (now: number) =>
    Promise.all([
      new CredentialsWatch(ec2, () => now).end(),
      readCredentialsExpiry(ec2, { now, neededMs: 60 * minute }),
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
