import { describe, expect, test } from 'vitest';
import type { Decision } from '../decide/decision.js';
import { atStep, longWatched, says, silence } from '../test-support/at-step.js';
import { ringOf } from '../test-support/ring.js';

const setup = { ...ringOf(3), settings: { launchAhead: 'none' } } as const;

function reasons(decision: Decision): string[] {
  if (decision.kind === 'halt') return [`halt: ${decision.halt.because}`];
  return decision.kind === 'wait' ? decision.waits.flatMap((wait) => wait.for.map((one) => one.says)) : [];
}

describe('before a node of a ring is taken down', () => {
  test('nothing blocks it in a healthy cluster', async () => {
    expect((await atStep('take-down', setup)).decide()).toMatchObject({ kind: 'act', subject: 'kv-1' });
  });

  test('its groups must keep enough members, also if an absence is excused', async () => {
    const decision = (await atStep('take-down', setup)).decide((seen, plan) => {
      silence(seen, 'kv-2');
      plan.excused = ['kv-2'];
    });
    expect(reasons(decision)).toEqual(['keyspace orders: 1 of 3 replicas left, 2 needed']);
  });

  test('a replica that a peer sees down does not count', async () => {
    const decision = (await atStep('take-down', setup)).decide((seen, plan) => {
      says(seen, 'kv-3', (answer) => (answer.sees = ['kv-1', 'kv-3']));
      plan.excused = ['kv-2'];
    });
    expect(reasons(decision)).toEqual(['keyspace orders: 1 of 3 replicas left, 2 needed']);
  });

  test('groups that could not be read block it', async () => {
    const decision = (await atStep('take-down', setup)).decide((seen) => delete seen.service.groups);
    expect(reasons(decision)).toEqual(['the replica groups could not be read']);
  });

  test('members outside its groups must see each other too', async () => {
    const decision = (await atStep('take-down', { ...setup, nodes: 6 })).decide((seen) => {
      says(seen, 'kv-2', (answer) => (answer.sees = answer.voters.filter((name) => name !== 'kv-4')));
    });
    expect(reasons(decision)).toEqual(['kv-2 still sees kv-4 as down']);
  });

  test('a running repair must end first', async () => {
    const decision = (await atStep('take-down', setup)).decide(
      (seen) => (seen.service.waitsFor = ['a repair runs']),
    );
    expect(reasons(decision)).toEqual(['a repair runs']);
  });
});

test.each(['swap', 'replace-root-volume'] as const)(
  '%s halts if a replica was killed before it had drained',
  async (strategy) => {
    const decision = (await atStep('take-down', { ...setup, strategy })).decide((seen, plan) => {
      const guest = seen.guests.find(({ instance }) => instance === plan.moves[0]?.from);
      Object.assign(guest?.answer ?? {}, { service: 'stopped', volume: { kind: 'unmounted' }, killed: true });
    });
    expect(reasons(decision)).toEqual([expect.stringMatching(/^halt: .*drained/)]);
  },
);

test('the drain of a replica whose stopped instance does not answer is recorded as unknown', async () => {
  const decision = (await atStep('take-down', setup)).decide((seen, plan) => {
    const from = plan.moves[0]?.from;
    Object.assign(seen.guests.find(({ instance }) => instance === from) ?? {}, {
      answer: { kind: 'silent', because: 'timeout' },
    });
    Object.assign(seen.cloud.instances.find(({ id }) => id === from) ?? {}, { state: 'stopped' });
  });
  expect(JSON.stringify(decision)).toContain('unknown whether it drained');
});

describe('a returned node of a ring', () => {
  const after = async (change: Parameters<Awaited<ReturnType<typeof atStep>>['decide']>[0]) => {
    const here = await atStep('prove', setup);
    return here.decide(change, longWatched('kv-1', here));
  };

  test('is proven once everything holds', async () => {
    expect(await after(undefined)).toMatchObject({ kind: 'pass', step: 'prove' });
  });

  test('is not proven while a peer sees it down', async () => {
    const decision = await after((seen) => says(seen, 'kv-3', (answer) => (answer.sees = ['kv-2', 'kv-3'])));
    expect(reasons(decision)).toEqual(['kv-3 still sees kv-1 as down']);
  });

  test('is not proven while writes are pending for it', async () => {
    const decision = await after((seen) =>
      says(seen, 'kv-1', (answer) => (answer.waitsFor = ['kv-2 holds hints'])),
    );
    expect(reasons(decision)).toEqual(['kv-2 holds hints']);
  });

  test('is not proven if the driver does not report pending writes', async () => {
    const decision = await after((seen) => says(seen, 'kv-1', (answer) => delete answer.waitsFor));
    expect(decision).toMatchObject({ kind: 'wait', waits: [{ for: [{ on: 'caught-up' }] }] });
  });

  test('is not proven while the schemas differ', async () => {
    expect(reasons(await after((seen) => (seen.service.waitsFor = ['two schemas'])))).toEqual([
      'two schemas',
    ]);
  });

  test('is not proven by the sentinel of an earlier run', async () => {
    const decision = await after((seen) =>
      says(seen, 'kv-1', (answer) => (answer.sentinelOf = 'another plan')),
    );
    expect(decision).toMatchObject({ kind: 'wait', waits: [{ for: [{ on: 'sentinel-readable' }] }] });
  });

  test('halts the run if it is another member', async () => {
    const decision = await after((seen) => says(seen, 'kv-1', (answer) => (answer.member = 'new')));
    expect(reasons(decision)).toEqual(['halt: its member ID changed from member-of-vol-1 to new']);
  });
});
