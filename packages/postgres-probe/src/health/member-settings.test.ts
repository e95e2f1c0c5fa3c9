import { expect, test } from 'vitest';
import type { ListedMember } from '../client/patroni.js';
import type { DatabaseStatus, Receiver } from '../client/status.js';
import { cautionsOf, unsafeSettings } from '../driver/unsafe.js';
import { buildObservation } from '../test-support/observations.js';
import { consensusOf } from './consensus.js';
import { judge } from './judge.js';

/** Evaluates a cluster in which only `pg-3` differs. */
function evaluate(
  listed: Partial<ListedMember>,
  database: Partial<DatabaseStatus> = {},
  stream: Partial<Receiver> = {},
) {
  const seen = buildObservation((facts, name) => {
    const members = facts.members.map((one) =>
      one.name === 'pg-3' ? { ...one, role: 'replica', ...listed } : one,
    );
    if (name !== 'pg-3') return { ...facts, members };
    const receiver = facts.database.receiver && { ...facts.database.receiver, ...stream };
    return { ...facts, members, database: { ...facts.database, ...database, receiver } };
  });
  const consensus = consensusOf(seen);
  return {
    isHealthy: judge(seen).kind === 'healthy',
    unsafe: unsafeSettings(seen, consensus, 'created').map(({ setting }) => setting),
    cautions: cautionsOf(seen, consensus, 'created'),
  };
}

test('a standby with nofailover and nosync is healthy', () => {
  expect(evaluate({ mayLead: false })).toEqual({ isHealthy: true, unsafe: [], cautions: [] });
});

test('a delayed standby is healthy while it receives the WAL', () => {
  const delayed = { position: 1, delayMs: 60_000 };
  expect(evaluate({}, delayed)).toMatchObject({
    isHealthy: true,
    cautions: [expect.stringContaining('recovery_min_apply_delay')],
  });
  expect(evaluate({}, delayed, { received: 1 }).isHealthy).toBe(false);
  expect(evaluate({}, { position: 1 }).isHealthy).toBe(false);
});

test('a standby may stream from another one only if its tag says so, which blocks upgrades', () => {
  const stream = { sender: '10.0.0.2:5432' };
  expect(evaluate({ upstream: 'pg-2' }, {}, stream)).toMatchObject({
    isHealthy: true,
    unsafe: ['replicatefrom'],
  });
  expect(evaluate({}, {}, stream).isHealthy).toBe(false);
  expect(evaluate({ upstream: 'pg-1' })).toMatchObject({ isHealthy: true, unsafe: [] });
});
