import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import { describe, expect, it } from 'vitest';
import { consulRules } from './rules.js';
import { traitsOf } from './traits.js';

const unread = { version: '1.15.0', electionTimeoutMs: 1_000 };

function seen(versions: readonly (string | null)[], electionTimeoutMs?: number): ObservedService {
  const members = versions.map((version, at): ObservedMember => ({
    node: `consul-${String(at + 1)}`,
    at: 0,
    answer:
      version === null
        ? { kind: 'silent', because: 'gone' }
        : {
            kind: 'answered',
            healthy: true,
            version,
            term: 2,
            leader: 'consul-1',
            voters: [],
            appliedIndex: 9,
            sentinel: 'unread',
            digest: '',
          },
  }));
  return {
    members,
    guard: { kind: 'unread' },
    unsafe: [],
    ...(electionTimeoutMs === undefined ? {} : { electionTimeoutMs }),
  };
}
const leadership = (...versions: (string | null)[]): string =>
  consulRules(traitsOf(seen(versions), unread)).traits.leadership;

describe('the rules of a cluster', () => {
  // The cluster's capabilities must follow its oldest member. Otherwise a leader that still runs 1.14 would be asked to transfer
  // leadership, and respond 404.
  it('are those of the oldest member, because the leader is replaced last', () => {
    expect(leadership('1.14.11', '1.15.0', '1.15.0')).toBe('election');
    expect(leadership('1.9.17', '1.15.0', '1.15.0')).toBe('election');
    expect(leadership('1.15.0', '1.16.0', null)).toBe('transfer');
  });

  it('plan no leadership transfer if a member’s version cannot be parsed', () => {
    expect(leadership('1.15.0', 'custom', '1.16.0')).toBe('election');
  });

  it('are those of the target version if no member responds', () => {
    expect(traitsOf(seen([null, null]), unread)).toEqual(unread);
  });

  it('use the members’ election timeout', () => {
    expect(traitsOf(seen(['1.16.0'], 5_000), unread).electionTimeoutMs).toBe(5_000);
  });
});
