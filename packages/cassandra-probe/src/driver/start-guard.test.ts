import { expect, test, vi } from 'vitest';
import { CqlMember } from '../client/member.js';
import { StartGuard } from './start-guard.js';

vi.spyOn(CqlMember.prototype, 'run').mockResolvedValue([
  { keyspace_name: 'shop', table_name: 'carts', gc_grace_seconds: 60 },
]);

const groups = [{ name: 'keyspace shop', members: ['a', 'b', 'c'], needs: 2 }];

function createReading(up: readonly string[]) {
  const members = ['a', 'b', 'c'].map((node) => ({
    node,
    answer: up.includes(node) ? { kind: 'answered', healthy: true } : { kind: 'silent' },
  }));
  return { seen: { members, groups }, reports: up.map((node) => ({ node, generation: 0 })) } as never;
}

/** The peers of `b` report that it has been down for 140 s. */
function createGuard({ accepted = [] as string[], isSlow = false } = {}) {
  const run = vi.fn(() =>
    isSlow
      ? Promise.reject(new Error('timeout'))
      : Promise.resolve({ code: 0, stdout: '140000\n9000', stderr: '' }),
  );
  const connection = { run, now: () => 0, serviceAddresses: new Map([['b', '10.0.0.2']]) };
  return { run, guard: new StartGuard(connection as never, accepted) };
}

test.each([
  ['is refused for a node that can be rebuilt', {}, ['a', 'c'], 'refused'],
  ['is allowed if the loss is accepted', { accepted: ['shop.carts'] }, ['a', 'c'], 'done'],
  ['is allowed if a second node is down', {}, ['a'], 'done'],
  ['waits if the peer does not answer in time', { isSlow: true }, ['a', 'c'], 'again'],
])('after too long an absence, the start %s', async (_, options, up, kind) => {
  const { guard } = createGuard(options);
  guard.record(createReading(up));
  expect(await guard.check('b')).toMatchObject({ kind });
});

test('the start of a node that has just answered waits for no peer', async () => {
  const { guard, run } = createGuard();
  guard.record(createReading(['a', 'b', 'c']));
  guard.record(createReading(['a', 'c']));
  expect([await guard.check('b'), run.mock.calls]).toMatchObject([{ kind: 'done' }, []]);
});
