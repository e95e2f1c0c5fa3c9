import { describe, expect, test } from 'vitest';
import { findingLine } from './finding.js';
import { judgeClock, judgeCredentials, judgePermissions, judgeQuota } from './judge.js';

const now = Date.parse('2026-01-01T00:00:00Z');
const who = { arn: 'arn:aws:iam::123456789012:user/ada', account: '123456789012' };

describe('credentials', () => {
  test('keys without a session token do not expire', () => {
    expect(judgeCredentials(who, now)).toMatchObject({ state: 'fine' });
  });

  test('temporary credentials with an unknown expiry cause a warning', () => {
    const finding = judgeCredentials({ ...who, sessionToken: 'x' }, now);
    expect(finding).toMatchObject({ state: 'warning' });
    expect(findingLine(finding)).toMatch(/^! credentials: .*and their expiry is unknown; log in with/);
  });

  test.each([
    [7_200_000, 'fine', '120 min'],
    [3_599_000, 'warning', '59 min'],
    [-1, 'warning', '0 min'],
  ])('%d ms left are %s', (leftMs, state, says) => {
    const finding = judgeCredentials({ ...who, expiration: new Date(now + leftMs) }, now);
    expect(finding.state).toBe(state);
    expect(finding.says).toContain(`they expire in ${says}`);
  });
});

test.each([
  [-400, 'fine', '0 s behind AWS'],
  [160_000, 'warning', '160 s ahead of AWS'],
  [-300_000, 'refused', '300 s behind AWS'],
])('a clock that is %d ms ahead is %s', (aheadMs, state, says) => {
  expect(judgeClock(aheadMs)).toMatchObject({ state, says });
});

test('actions that the simulation denies are listed as a warning', () => {
  expect(judgePermissions([], 'x')).toMatchObject({ state: 'fine' });
  const denied = ['ec2:A', 'ec2:B', 'ec2:C', 'ec2:D', 'ec2:E', 'ec2:F', 'ec2:G'];
  expect(judgePermissions(denied, 'ask for the policy')).toEqual({
    subject: 'permissions',
    state: 'warning',
    says: 'possibly denied: ec2:A, ec2:B, ec2:C, ec2:D, ec2:E and 2 more',
    next: 'ask for the policy',
  });
});

test('a quota is refused only if the additional usage does not fit', () => {
  const quota = { name: 'VPCs per Region', limit: 5, used: 4 };
  expect(judgeQuota(quota, 1)).toMatchObject({ state: 'fine' });
  expect(judgeQuota(quota, 2)).toMatchObject({ state: 'refused', says: '4 of 5 used, 2 more needed' });
});
