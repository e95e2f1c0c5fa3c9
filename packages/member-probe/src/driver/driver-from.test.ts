import type { ServiceDriver, ServiceRules } from '@moult/rolling-upgrade';
import { expect, test } from 'vitest';
import { MemberRefused } from '../ask/errors.js';
import { driverFrom } from './driver-from.js';
import { memberAnswer } from './observe.js';
import type { LeaderClaim, MemberOperations } from './operations.js';
import { contextOf } from './options.js';

/** In these tests, a client is just the name of the member that it reaches. */
type Operations = MemberOperations<string, { kind: 'answered'; name: string }, null, LeaderClaim>;

const nodes = ['a', 'b', 'c'];
const call = { token: 't', notAfter: 1_000 };

/** A fake cluster whose leader is the member `b`. It acknowledges leadership transfers without making them. */
class Cluster {
  time = 0;
  leaders = ['b'];
  routes: Record<string, string> = {};
  readonly sent: string[] = [];

  readonly operations: Operations = {
    observer: {
      status: (name) => Promise.resolve({ kind: 'answered', name }),
      nameOf: ({ name }) => name,
      readSentinels: () => Promise.resolve(null),
      assess: () =>
        Promise.resolve({
          guard: { kind: 'not-needed' },
          unsafe: [],
          answerOf: ({ label, at }) => {
            const numbers = {
              role: '',
              version: '1',
              term: 1,
              appliedIndex: 1,
              lag: 0,
              voters: nodes,
              leader: 'b',
            };
            const health = { member: label, label, at, kind: 'healthy', reasons: [], numbers } as const;
            return memberAnswer(health, { sentinel: 'readable', digest: 'd' });
          },
        }),
    },
    leadership: {
      claim: (name) => Promise.resolve(this.leaders.includes(name) ? { name, term: 1 } : null),
      transfer: ({ node }, to) => {
        this.sent.push(`transfer ${node} ${to}`);
        return Promise.resolve('requested');
      },
      confirmedBy: 'old-leader',
    },
    writeSentinel: (name, { key }) => {
      this.sent.push(`write ${name} ${key}`);
      return Promise.resolve(7);
    },
    isTransient: ({ says }) => says === 'busy',
  };

  driver(changes: Partial<Operations> = {}, leadership: 'transfer' | 'election' = 'transfer'): ServiceDriver {
    const rules: ServiceRules = {
      traits: { name: 'test', leadership, electionTimeoutMs: 1 },
      versionPath: () => ({ kind: 'allowed' }),
      wayBack: () => ({ kind: 'allowed' }),
    };
    const connect = (node: string): Promise<string> => Promise.resolve(this.routes[node] ?? node);
    const context = contextOf({ rules, nodes, connect, now: () => this.time, callMs: 100 }, 1);
    return driverFrom(context, { ...this.operations, ...changes });
  }
}

test('a member that hangs is unreachable at the deadline, even if its client ignores the signal', async () => {
  const cluster = new Cluster();
  const { observer } = cluster.operations;
  const status: typeof observer.status = (name, limits) =>
    name === 'a' ? new Promise(() => undefined) : observer.status(name, limits);
  const { members } = await cluster.driver({ observer: { ...observer, status } }).look(nodes);
  expect(members).toMatchObject([
    { node: 'a', answer: { kind: 'silent', because: 'over 50 ms' } },
    { node: 'b', answer: { healthy: true } },
    { node: 'c', answer: { healthy: true } },
  ]);
});

test('a node whose tunnel leads to the leader counts as unreachable, not as the leader', async () => {
  const cluster = new Cluster();
  cluster.routes = { a: 'b' };
  const driver = cluster.driver();
  expect((await driver.look(nodes)).members[0]?.answer).toEqual({
    kind: 'silent',
    because: 'b answers at its address',
  });
  await driver.transferLeadership('b', 'c', call);
  expect(cluster.sent).toEqual(['transfer b c']);
});

test('nothing is sent if the lease expires during the search for the leader', async () => {
  const cluster = new Cluster();
  const { leadership } = cluster.operations;
  const claim: typeof leadership.claim = (name, limits) => {
    cluster.time = call.notAfter;
    return leadership.claim(name, limits);
  };
  const outcome = await cluster.driver({ leadership: { ...leadership, claim } }).saveSnapshot('p', 'a', call);
  expect([outcome.kind, cluster.sent]).toEqual(['again', []]);
});

test.each([
  ['old-leader', ['b'], 'again'],
  ['old-leader', [], 'done'],
  ['new-leader', [], 'again'],
  ['new-leader', ['a'], 'again'],
  ['new-leader', ['c'], 'done'],
] as const)(
  'a transfer confirmed by the %s, after which %j lead, is %s',
  async (confirmedBy, leaders, kind) => {
    const cluster = new Cluster();
    const transfer = (): Promise<'requested'> => {
      cluster.leaders = [...leaders];
      return Promise.resolve('requested');
    };
    const driver = cluster.driver({
      leadership: { ...cluster.operations.leadership, transfer, confirmedBy },
    });
    expect((await driver.transferLeadership('b', 'c', call)).kind).toBe(kind);
  },
);

test('no transfer is requested from a follower, or under rules that allow only elections', async () => {
  const cluster = new Cluster();
  expect(await cluster.driver().transferLeadership('a', 'c', call)).toEqual({
    kind: 'done',
    result: { leader: 'b' },
  });
  expect((await cluster.driver({}, 'election').transferLeadership('b', 'c', call)).kind).toBe('refused');
  expect(cluster.sent).toEqual([]);
});

test('a backup must include the sentinel, and its defect is the result', async () => {
  const cluster = new Cluster();
  const driver = cluster.driver({
    backup: (_, { name, atLeast }) =>
      Promise.resolve({ kind: 'bad', because: `${name} ends before ${atLeast}` }),
  });
  expect(await driver.saveSnapshot('p', 'a', call)).toEqual({
    kind: 'done',
    result: { inspected: 'p-a ends before 7', index: 7 },
  });
  expect(cluster.sent).toEqual(['write b moult/sentinel/p/a']);
});

test.each([
  ['busy', 'again'],
  ['forbidden', 'refused'],
])('the refusal "%s" is %s', async (says, kind) => {
  const refusal = new MemberRefused({ member: 'b', question: 'write' }, says);
  const driver = new Cluster().driver({ writeSentinel: () => Promise.reject(refusal) });
  expect((await driver.saveSnapshot('p', 'a', call)).kind).toBe(kind);
});
