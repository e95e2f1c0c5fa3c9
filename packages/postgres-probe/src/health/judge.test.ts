import { describe, expect, it } from 'vitest';
import type { DatabaseStatus, Receiver } from '../client/status.js';
import type { ClusterObservation, MemberFacts } from '../gather/observation.js';
import { factsOf, buildObservation } from '../test-support/observations.js';
import { judge } from './judge.js';
import { printHealth } from './health.js';
import { describeReason } from './reason.js';

const reasons = (seen: ClusterObservation): readonly string[] => judge(seen).reasons.map(describeReason);

const withDatabase = (who: string, change: Partial<DatabaseStatus>): ClusterObservation =>
  buildObservation((facts, name) =>
    name === who ? { ...facts, database: { ...facts.database, ...change } } : facts,
  );
const withReceiver = (who: string, change: Partial<Receiver> | null): ClusterObservation => {
  const { receiver } = factsOf(who).database;
  return withDatabase(who, {
    receiver: change === null || receiver === null ? null : { ...receiver, ...change },
  });
};
const withFacts = (who: string, change: Partial<MemberFacts>): ClusterObservation =>
  buildObservation((facts, name) => (name === who ? { ...facts, ...change } : facts));
const everywhere = (change: (facts: MemberFacts) => Partial<MemberFacts>): ClusterObservation =>
  buildObservation((facts) => ({ ...facts, ...change(facts) }));

it('a whole cluster is healthy, and may lose one', () => {
  expect(printHealth(judge(buildObservation()))).toBe(
    [
      'healthy, leader pg-1, term 2, 3 of 3 voters healthy, survives 1 more',
      '  pg-1  healthy  leader  15.18  term 2  index 100000000 (0 behind)',
      '  pg-2  healthy  synchronous  15.18  term 2  index 100000000 (0 behind)',
      '  pg-3  healthy  synchronous  15.18  term 2  index 100000000 (0 behind)',
    ].join('\n'),
  );
});

describe('a cluster is not healthy any more when a member', () => {
  it.each<[string, ClusterObservation, string]>([
    [
      'is unreachable',
      buildObservation((facts, name) => (name === 'pg-2' ? null : facts)),
      'pg-2 does not answer: no answer within 2000 ms',
    ],
    [
      'has data of another cluster',
      withDatabase('pg-2', { system: '8' }),
      'pg-2 has data of another cluster: system 8, the others 7',
    ],
    ['receives nothing', withReceiver('pg-2', null), 'pg-2 receives no WAL from the primary'],
    ['waits for WAL', withReceiver('pg-2', { status: 'waiting' }), 'pg-2 receives no WAL from the primary'],
    [
      'replicates from a member that is not the leader',
      withReceiver('pg-2', { sender: '10.0.0.3:5432' }),
      'pg-2 follows pg-3, the others follow pg-1',
    ],
    [
      'is on an old timeline',
      withDatabase('pg-2', { timeline: 1 }),
      'pg-2 is on timeline 1, the primary on 2',
    ],
    [
      'has diverged on the same timeline',
      withDatabase('pg-2', { history: { kind: 'read', digest: 'b' } }),
      'pg-2 has diverged from the primary on timeline 2: each has writes that the other lacks',
    ],
    [
      'does not report its timeline history',
      withDatabase('pg-2', { history: { kind: 'unread', because: 'permission denied' } }),
      'pg-2 does not report its timeline history: permission denied',
    ],
    ['lags', withDatabase('pg-2', { position: 80_000_000 }), 'pg-2 has 19 MB of WAL to replay, 8 MB allowed'],
    [
      'found damaged pages',
      withDatabase('pg-2', { damagedPages: 3 }),
      'pg-2 has found 3 damaged pages in its data (checksums)',
    ],
    [
      'is not running according to Patroni',
      withFacts('pg-2', { patroni: { ...factsOf('pg-2').patroni, state: 'starting' } }),
      'pg-2 is not running according to Patroni, but starting',
    ],
    [
      'has a different collation order',
      withFacts('pg-2', { order: [{ database: 'shop', kind: 'wrong', index: 'names', says: 'item order' }] }),
      'pg-2 sorts text differently from the index names of the database shop, and must not become the primary: item order',
    ],
    [
      'may have a different collation order',
      withFacts('pg-2', { order: [{ database: 'shop', kind: 'unread', because: 'no amcheck' }] }),
      'pg-2 has different locales from those that built the indexes of the database shop, and their sort order is unverified: no amcheck',
    ],
  ])('%s', (_, seen, sentence) => {
    expect(judge(seen).kind).toBe('unhealthy');
    expect(reasons(seen)).toContain(sentence);
  });
});

it('a standby whose WAL was removed names the remedy', () => {
  const lost = buildObservation((facts, name) => {
    if (name === 'pg-2') return { ...facts, database: { ...facts.database, receiver: null } };
    return name === 'pg-3'
      ? facts
      : { ...facts, database: { ...facts.database, slots: [{ name: 'pg_2', wal: 'lost' }] } };
  });
  expect(reasons(lost)[0]).toMatch(/^pg-2 receives no WAL: .* removed the WAL that it needs$/);
});

describe('a quiet WAL stream', () => {
  it('is healthy while the standby has everything that the primary has written', () => {
    expect(judge(withReceiver('pg-2', { silentMs: 29_000 })).kind).toBe('healthy');
  });

  it('is stalled if the primary has written since, or there is no primary', () => {
    const behind = withReceiver('pg-2', { silentMs: 6_000, received: 99_999_000 });
    expect(reasons(behind)).toContain(
      'pg-2 has had no contact with the primary for 6000 ms, 5000 ms allowed while it writes',
    );
    const alone = buildObservation((facts, name) => {
      const { receiver } = facts.database;
      if (name === 'pg-1' || receiver === null) return null;
      return { ...facts, database: { ...facts.database, receiver: { ...receiver, silentMs: 6_000 } } };
    });
    expect(judge(alone)).toMatchObject({ leader: null, healthyVoters: 0 });
    expect(judge(alone).members[1]?.numbers).toMatchObject({ leader: null, role: 'lost' });
  });
});

describe('after a partition', () => {
  const first = factsOf('pg-1');
  const left = (timeline: number): ClusterObservation =>
    buildObservation((facts, name) =>
      name === 'pg-2'
        ? { ...first, patroni: facts.patroni, database: { ...first.database, timeline } }
        : facts,
    );

  it('two primaries are unhealthy, and the newest timeline leads', () => {
    expect(judge(left(3))).toMatchObject({ kind: 'unhealthy', leader: 'pg-2', term: 3 });
    expect(reasons(left(3))).toContain('pg-1 accepts writes although pg-2 is the primary');
  });

  it('a leader without the lock leads no more', () => {
    const lockless = everywhere(({ patroni }) => ({ patroni: { ...patroni, unlocked: true } }));
    expect(judge(lockless)).toMatchObject({ leader: null, healthyVoters: 0 });
    expect(reasons(lockless)).toContain('no member accepts writes');
  });
});

const noCandidate = 'no other member can be promoted if the primary fails';

describe('no failover is possible', () => {
  it('when the primary reports no synchronous standby', () => {
    const bare = withDatabase('pg-1', { standbys: [{ name: 'pg-2', state: 'streaming', sync: 'async' }] });
    expect(reasons(bare)).toContain('no standby is synchronous: commits wait for one');
    const lax = everywhere((facts) => ({
      settings: { synchronous_mode: 'on' },
      database: { ...facts.database, standbys: [] },
    }));
    expect(reasons(lax)).toContain(
      'no standby is synchronous: commits are acknowledged by the primary alone',
    );
  });

  it('when the last candidate has the tag nofailover, or does not have every commit', () => {
    const barred = everywhere(({ members }) => ({
      members: members.map((one) => ({ ...one, mayLead: one.name === 'pg-1' })),
    }));
    expect(reasons(barred)).toEqual([noCandidate]);
    const late = everywhere(({ members }) => ({
      members: members.map((one) => (one.name === 'pg-1' ? one : { ...one, role: 'replica' })),
    }));
    expect(reasons(late)).toEqual([noCandidate]);
  });

  it('while Patroni is paused', () => {
    const paused = everywhere(({ patroni }) => ({ patroni: { ...patroni, paused: true } }));
    expect(reasons(paused)).toEqual(['Patroni is paused: no member takes over if the primary is lost']);
  });
});

it('asynchronous replication, no checksums and other locales are notes', () => {
  const { kind, notes } = judge(
    everywhere((facts) => ({
      settings: {},
      database: {
        ...facts.database,
        checksums: 'off',
        collations: [{ database: 'shop', written: '2.36', here: '2.41' }],
        rebuildsIndexes: true,
      },
    })),
  );
  expect(kind).toBe('healthy');
  expect(notes).toHaveLength(5);
  expect(notes).toContainEqual(
    expect.stringMatching(/once all members have them, the leader rebuilds them$/),
  );
});

describe('a member', () => {
  it('that was not queried is reported', () => {
    const { at, members } = buildObservation();
    expect(reasons({ at, members: members.slice(0, 2) })).toEqual([
      'pg-3 (10.0.0.3:5432) is a member but was not queried',
      '2 healthy voters of 3 cannot tolerate a failure',
    ]);
  });

  it('that was queried in place of another counts once', () => {
    const [first, second] = buildObservation().members;
    if (first === undefined || second === undefined) throw new Error('two members were expected');
    const twice = { at: 1_000, members: [first, second, { ...second, label: 'elsewhere' }] };
    expect(reasons(twice)).toContain('pg-2 and elsewhere are the same member pg-2');
    expect(judge(twice).healthyVoters).toBe(2);
  });

  it('whose answer is older than the bound is unknown', () => {
    const { members } = buildObservation();
    expect(judge({ at: 60_000, members }).members[0]).toMatchObject({ kind: 'unknown', numbers: null });
  });
});

it('a cluster with no queried member is not healthy', () => {
  expect(judge({ at: 0, members: [] }).kind).toBe('unhealthy');
});
