import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { warnOfEtcdVersion } from './etcd-version.js';
import { withVotes } from './observe.js';

/** etcd members with these versions. Null is one that does not respond. */
function listMembers(...versions: readonly (string | null)[]): ObservedMember[] {
  return versions.map((version, index) => {
    const answer = version === null ? { kind: 'silent' } : { kind: 'answered', version };
    return { node: `pg-${String(index + 1)}`, at: 0, answer } as ObservedMember;
  });
}

test('the members whose etcd has corruption bugs are named, with the cure', () => {
  expect(warnOfEtcdVersion(listMembers('3.5.16', '3.5.30', '3.5.22'))).toEqual([
    expect.stringMatching(/on pg-1 \(3.5.16\), pg-3 \(3.5.22\) has .*corruption.*build --refresh/),
  ]);
});

test('fixed and unknown versions get no warning', () => {
  expect(warnOfEtcdVersion(listMembers('3.5.23', '3.5.30', 'unknown', null))).toEqual([]);
});

test('an observation has the warning about Patroni’s etcd', () => {
  const own: ObservedService = { members: [], guard: { kind: 'unread' }, unsafe: [] };
  expect(withVotes(own, { ...own, members: listMembers('3.5.16') }).cautions).toHaveLength(1);
});
