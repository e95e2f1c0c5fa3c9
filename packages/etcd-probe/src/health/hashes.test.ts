import { expect, test } from 'vitest';
import { buildObservation } from '../test-support/observations.js';
import { findCorruptMember } from './hashes.js';

const corrupt = 'memberID:2 alarm:CORRUPT';

test.each<[string, string, (number | null)[], string | null]>([
  ['one differs, even if the alarm names another', corrupt, [8, 7, 7], 'etcd-1'],
  ['all agree', corrupt, [7, 7, 7], null],
  ['all differ', corrupt, [7, 8, 9], null],
  ['one is unreachable', corrupt, [7, 8, null], null],
  ['the alarm is about the quota', 'memberID:2 alarm:NOSPACE', [8, 7, 7], null],
])('the corrupt member if %s', (_, alarm, hashes, expected) => {
  const seen = buildObservation((facts) => {
    const hash = hashes[Number(facts.status.memberId) - 1] ?? null;
    if (hash === null) return null;
    const status = { ...facts.status, errors: [alarm] };
    return { ...facts, status, hash: { kind: 'read', revision: 50, compactRevision: -1, hash } };
  });
  expect(findCorruptMember(seen)).toBe(expected);
});
