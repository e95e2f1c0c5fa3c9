import { leaseEnded } from '@moult/member-probe/internal';
import type { ObservedMember, ObservedService } from '@moult/rolling-upgrade/internal';
import { describe, expect, it } from 'vitest';
import { PatroniRefused, PostgresRefused } from '../client/refusal.js';
import type { MemberFacts } from '../gather/observation.js';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';

const call = { token: 't', notAfter: 60_000 };
const nodes = ['pg-1', 'pg-2', 'pg-3'];
const asked = { member: 'pg-1', question: 'anything' };

/** Builds a function that returns each fake member's status, with the member that `leader()` names as the primary. */
const led =
  (leader: () => string) =>
  (name: string): MemberFacts => {
    const facts = factsOf(name === leader() ? 'pg-1' : 'pg-2');
    return { ...facts, patroni: { ...facts.patroni, name } };
  };

describe('a switchover', () => {
  it('is done when the new primary itself reports that it accepts writes', async () => {
    let leader = 'pg-1';
    const handing = fakeCluster({
      facts: led(() => leader),
      client: () => ({
        switchOver: ({ to }) => {
          leader = to;
          return Promise.resolve();
        },
      }),
    });
    const handed = await handing.driver.transferLeadership('pg-1', 'pg-3', call);
    expect(handed).toEqual({ kind: 'done', result: { leader: 'pg-3' } });
    const idle = await fakeCluster().driver.transferLeadership('pg-1', 'pg-3', call);
    expect(idle).toEqual({ kind: 'again', because: 'the leader is pg-1, not pg-3' });
  });

  it('from a member that does not lead changes nothing', async () => {
    const { driver, changes } = fakeCluster();
    const outcome = await driver.transferLeadership('pg-2', 'pg-3', call);
    expect(outcome).toEqual({ kind: 'done', result: { leader: 'pg-1' } });
    expect(changes).toEqual([]);
  });

  it('to an unknown member, or one with the tag nofailover, is refused without a request', async () => {
    const { driver, changes } = fakeCluster({
      facts: (name) => {
        const facts = factsOf(name);
        return { ...facts, members: facts.members.map((one) => ({ ...one, mayLead: one.name !== 'pg-3' })) };
      },
    });
    expect(await driver.transferLeadership('pg-1', 'pg-9', call)).toMatchObject({ kind: 'refused' });
    expect(await driver.transferLeadership('pg-1', 'pg-3', call)).toMatchObject({ kind: 'refused' });
    expect(changes).toEqual([]);
  });

  it('to one that is not synchronous yet may be tried again', async () => {
    const refused = new PatroniRefused(asked, 412, 'candidate name does not match with sync_standby');
    const { driver } = fakeCluster({ client: () => ({ switchOver: () => Promise.reject(refused) }) });
    expect(await driver.transferLeadership('pg-1', 'pg-3', call)).toMatchObject({ kind: 'again' });
  });
});

describe('a change', () => {
  it('is not sent after the lease has expired, even between the read and the write', async () => {
    const late = fakeCluster({ now: () => 60_000 });
    expect(await late.driver.saveSnapshot('plan', 'pg-1', call)).toMatchObject({ kind: 'again' });
    let observationCount = 0;
    const frozen = fakeCluster({ now: () => ((observationCount += 1) > 1 ? 60_000 : 1_000) });
    const outcome = await frozen.driver.saveSnapshot('plan', 'pg-1', call);
    expect(outcome).toEqual({ kind: 'again', because: leaseEnded.message });
    expect([...late.changes, ...frozen.changes]).toEqual([]);
  });

  it('waits while no member holds the leader lock, though one still accepts writes', async () => {
    const lockless = fakeCluster({
      facts: (name) => ({ ...factsOf(name), patroni: { ...factsOf(name).patroni, unlocked: true } }),
    });
    expect(await lockless.driver.saveSnapshot('plan', 'pg-1', call)).toEqual({
      kind: 'again',
      because: 'no member reports being the leader',
    });
  });

  it.each([
    ['25006', 'again'],
    ['57P01', 'again'],
    ['42501', 'refused'],
    ['53100', 'refused'],
  ])('that PostgreSQL refuses with %s is %s', async (code, kind) => {
    const refused = new PostgresRefused(asked, code, 'no');
    const { driver } = fakeCluster({ client: () => ({ writeKeyOnce: () => Promise.reject(refused) }) });
    expect(await driver.saveSnapshot('plan', 'pg-1', call)).toMatchObject({ kind });
  });

  it('whose response is lost reports that it may have been applied', async () => {
    const lost = (): Promise<never> => Promise.reject(new Error('socket hang up'));
    const { driver } = fakeCluster({ client: () => ({ writeKeyOnce: lost }) });
    expect(await driver.saveSnapshot('plan', 'pg-1', call)).toMatchObject({ kind: 'unknown' });
  });
});

describe('the guard', () => {
  it('retains WAL for two hours, and restores the previous setting exactly', async () => {
    for (const settings of [{}, { member_slots_ttl: 60 }, { member_slots_ttl: '30min' }]) {
      const { driver, settings: now } = fakeCluster({ settings });
      const { guard } = await driver.look(nodes);
      if (guard.kind !== 'off') throw new Error(`the guard is ${guard.kind}`);
      await driver.setGuard(guard.settings, call);
      expect(now()).toEqual({ member_slots_ttl: 7_200 });
      expect((await driver.look(nodes)).guard.kind).toBe('on');
      await driver.restoreGuard(guard.settings, call);
      expect(now()).toEqual(settings);
    }
  });

  it('is already on if WAL is retained for longer, and changes nothing', async () => {
    const { driver, changes } = fakeCluster({ settings: { member_slots_ttl: '1d' } });
    expect((await driver.look(nodes)).guard).toEqual({ kind: 'on', settings: { member_slots_ttl: '"1d"' } });
    expect(await driver.setGuard({ member_slots_ttl: 'null' }, call)).toMatchObject({ kind: 'done' });
    expect(changes).toEqual([]);
  });

  it('does not overwrite a setting that another client has changed', async () => {
    const { driver, changes } = fakeCluster({ settings: { member_slots_ttl: 60 } });
    expect(await driver.setGuard({ member_slots_ttl: 'null' }, call)).toMatchObject({ kind: 'again' });
    expect(changes).toEqual([]);
  });
});

describe('an observation', () => {
  const answers = ({ members }: ObservedService): readonly ObservedMember['answer'][] =>
    members.map(({ answer }) => answer);

  it('counts lag in pages, and reports which members may lead', async () => {
    const barred = fakeCluster({
      facts: (name) => {
        const facts = factsOf(name);
        return {
          ...facts,
          members: facts.members.map((one) => (one.name === 'pg-3' ? { ...one, role: 'replica' } : one)),
        };
      },
    });
    const seen = answers(await barred.driver.look(nodes));
    expect(seen).toMatchObject([
      { healthy: true, leader: 'pg-1', appliedIndex: 12_207, mayLead: true },
      { healthy: true, leader: 'pg-1', mayLead: true },
      { healthy: true, leader: 'pg-1', mayLead: false },
    ]);
  });

  it('reports a member as unreachable if another responds in its place or the connection fails', async () => {
    const { members } = await fakeCluster().driver.look(['pg-2', 'impostor', 'gone']);
    expect(
      members.map(({ node, answer }) => [node, answer.kind === 'silent' ? answer.because : 'answered']),
    ).toEqual([
      ['pg-2', 'answered'],
      ['impostor', 'pg-1 answers at its address'],
      ['gone', 'no way there'],
    ]);
  });

  it('finds the sentinel on every member once it is written', async () => {
    const { driver } = fakeCluster();
    const sentinel = async (): Promise<unknown> => answers(await driver.look(nodes))[1];
    expect(await sentinel()).toMatchObject({ sentinel: 'missing' });
    const saved = await driver.saveSnapshot('plan', 'pg-1', call);
    expect(saved).toEqual({ kind: 'done', result: { index: 100, sentinel: 100 } });
    expect(await sentinel()).toMatchObject({ sentinel: 'readable' });
  });

  it('never treats two unreadable histories as equal', async () => {
    const unread = fakeCluster({
      facts: (name) => ({
        ...factsOf(name),
        database: { ...factsOf(name).database, history: { kind: 'unread', because: 'permission denied' } },
      }),
    });
    const digests = answers(await unread.driver.look(nodes)).map((one) =>
      one.kind === 'answered' ? one.digest : '',
    );
    expect(new Set(digests).size).toBe(3);
  });

  it('checks indexes once, and a member is not healthy until the check is complete', async () => {
    let [walks, end] = [0, (): void => undefined];
    const { driver } = fakeCluster({
      facts: (name) => {
        const facts = factsOf(name);
        const collations = name === 'pg-3' ? [{ database: 'shop', written: '2.36', here: '2.41' }] : [];
        return { ...facts, database: { ...facts.database, collations } };
      },
      client: () => ({
        order: () => {
          walks += 1;
          return new Promise((resolve) => (end = () => resolve({ kind: 'right' })));
        },
      }),
    });
    const third = async (): Promise<unknown> => answers(await driver.look(nodes))[2];
    expect(await third()).toMatchObject({ healthy: false });
    end();
    expect(await third()).toMatchObject({ healthy: true });
    expect(await third()).toMatchObject({ healthy: true });
    expect(walks).toBe(1);
  });

  it('resumes an interrupted index check after the indexes that passed', async () => {
    let version = '15.20';
    const begun: (readonly number[])[] = [];
    const { driver } = fakeCluster({
      facts: (name) => {
        const facts = factsOf(name);
        const collations = name === 'pg-3' ? [{ database: 'shop', written: '2.36', here: '2.41' }] : [];
        return { ...facts, database: { ...facts.database, collations, version } };
      },
      client: () => ({
        order: (_, { passed = new Set<number>() } = {}) => {
          begun.push([...passed]);
          passed.add(begun.length);
          return Promise.reject(new Error('the connection broke'));
        },
      }),
    });
    await driver.look(nodes);
    await driver.look(nodes);
    // A new image may sort differently, so the indexes are checked again.
    version = '17.12';
    await driver.look(nodes);
    expect(begun).toEqual([[], [1], []]);
  });

  it('checks indexes only on members whose locales differ from the primary’s, whichever is newer', async () => {
    const read = async (newer: readonly string[]): Promise<readonly string[]> => {
      const walked: string[] = [];
      const { driver } = fakeCluster({
        facts: (name) => {
          const facts = factsOf(name);
          const collations = newer.includes(name)
            ? [{ database: 'shop', written: '2.36', here: '2.41' }]
            : [];
          return { ...facts, database: { ...facts.database, collations } };
        },
        client: (name) => ({
          order: () => {
            walked.push(name);
            return Promise.resolve({ kind: 'right' });
          },
        }),
      });
      await driver.look(nodes);
      return walked.sort();
    };
    expect(await read(nodes)).toEqual([]);
    expect(await read(['pg-2'])).toEqual(['pg-2']);
    expect(await read(['pg-1', 'pg-3'])).toEqual(['pg-2']);
  });
});

describe('with etcd for the leader lock on the same nodes', () => {
  const vote = (away: string): { look: () => Promise<ObservedService> } => ({
    look: () =>
      Promise.resolve({
        guard: { kind: 'not-needed' },
        unsafe: [{ node: 'pg-1', setting: 'alarm', value: 'NOSPACE', because: 'full' }],
        members: nodes.map((node) => ({
          node,
          at: 900,
          answer:
            node === away
              ? { kind: 'silent', because: 'no answer' }
              : {
                  kind: 'answered',
                  healthy: node !== 'pg-2',
                  version: '3.5.16',
                  term: 9,
                  leader: 'pg-3',
                  voters: [...nodes, 'extra'],
                  appliedIndex: 4,
                  sentinel: 'missing',
                  digest: 'x',
                  member: `id of ${node}`,
                },
        })),
      }),
  });

  it('a node is healthy only if both of its members are, and the voters are etcd’s', async () => {
    const { members, unsafe } = await fakeCluster({ vote: vote('pg-3') }).driver.look(nodes);
    expect(members).toMatchObject([
      { at: 900, answer: { healthy: true, version: '15.18', leader: 'pg-1', member: 'id of pg-1' } },
      { answer: { healthy: false, voters: ['pg-1', 'pg-2', 'pg-3', 'extra'] } },
      { answer: { kind: 'silent', because: 'its vote: no answer' } },
    ]);
    expect(unsafe).toMatchObject([{ setting: 'alarm' }]);
  });
});
