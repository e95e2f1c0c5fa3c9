import { expect, test } from 'vitest';
import { mongodbRules } from './rules.js';

const rules = mongodbRules({});
const facts = (featureCompatibilityVersion: string) => ({ featureCompatibilityVersion });

test.each([
  ['7.0.34', '8.0.23', '7.0', 'allowed'],
  ['8.0.23', '8.0.4', '7.0', 'allowed'],
  ['6.0.1', '6.0.28', '6.0', 'allowed'],
  ['8.0.23', '8.3.7', '8.0', 'allowed'],
  // A member that still runs 7.0 after the others raised the feature compatibility version may be upgraded.
  ['7.0.34', '8.0.23', '7.0 to 8.0', 'allowed'],
  ['7.0.34', '8.3.7', '7.0', 'would be skipped: upgrade to 8.0 first'],
  ['8.0.23', '8.3.7', '7.0', 'run the command finalize first'],
  ['8.0.23', '8.3.7', '7.0 to 8.0', 'run the command finalize first'],
  ['8.0.23', '8.1.0', '8.0', 'not 8.1'],
  ['8.0.23', 'latest', '8.0', '"latest" is not a version'],
  ['8.0.23', '7.0.34', '8.0', '7.0 does not start on such data'],
])('from %s to %s with compatibility %s: %s', (from, to, compatibility, expected) => {
  const ruling = rules.versionPath(from, to, [], facts(compatibility));
  expect(ruling.kind === 'allowed' ? 'allowed' : ruling.because).toContain(expected);
});

test('a rollback is allowed with a warning until finalization begins', () => {
  const back = (compatibility: string, from = '8.0.23') =>
    rules.wayBack({ from, to: '7.0.34', spread: 'upgraded', facts: facts(compatibility) });
  expect(back('7.0')).toEqual({
    kind: 'allowed',
    caution: expect.stringContaining('does not support') as string,
  });
  expect([back('7.0 to 8.0'), back('8.0'), back('7.0', '8.3.7')].map(({ kind }) => kind)).toEqual(
    Array(3).fill('refused'),
  );
});

test('the election timeout is the observed one', () => {
  expect(mongodbRules({ electionTimeoutMs: 10_000 }).traits.electionTimeoutMs).toBe(10_000);
});
