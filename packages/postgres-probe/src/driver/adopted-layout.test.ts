import type { ObservedService } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import type { ClusterSettings, ListedMember } from '../client/patroni.js';
import type { MemberFacts } from '../gather/observation.js';
import { fakeCluster } from '../test-support/fake-cluster.js';
import { factsOf } from '../test-support/observations.js';

const nodes = ['pg-1', 'pg-2', 'pg-3'];
const { members, database, patroni } = factsOf('pg-1');

function observe(primary: Partial<MemberFacts>, settings: ClusterSettings = {}): Promise<ObservedService> {
  const facts = (name: string): MemberFacts => ({ ...factsOf(name), ...(name === 'pg-1' ? primary : {}) });
  return fakeCluster({ adopted: true, facts, settings }).driver.look(nodes);
}

const barred = (...names: readonly string[]): readonly ListedMember[] =>
  members.map((one) => ({ ...one, mayLead: !names.includes(one.name) }));

test('a member has an id, and a stopped member still counts as one', async () => {
  const seen = await observe({ members: members.slice(0, 2) });
  expect(seen.members[0]?.answer).toMatchObject({ member: '7/pg-1', voters: nodes });
  expect(seen.unsafe).toEqual([]);
});

test('a member on an instance that was not adopted is unsafe', async () => {
  const stranger = {
    name: 'report',
    role: 'replica',
    state: 'streaming',
    address: 'far:5432',
    mayLead: true,
  };
  expect((await observe({ members: [...members, stranger] })).unsafe).toMatchObject([
    { value: 'report (far:5432)' },
  ]);
});

test('nofailover is unsafe only if every standby is known to have it', async () => {
  expect((await observe({ members: barred('pg-2', 'pg-3') })).unsafe).toMatchObject([
    { setting: 'nofailover' },
  ]);
  expect((await observe({ members: barred('pg-2') })).unsafe).toEqual([]);
  expect((await observe({ members: barred('pg-2').slice(0, 2) })).unsafe).toEqual([]);
});

test('a member in failsafe mode is unhealthy', async () => {
  const seen = await observe({ patroni: { ...patroni, failsafe: true } });
  expect(seen.members[0]?.answer).toMatchObject({ healthy: false });
});

test('the plan warns of asynchronous replication, and of physical slots that a switchover loses', async () => {
  const slots = [...database.slots, { name: 'barman', wal: 'reserved' }];
  const primary = { database: { ...database, slots, logicalSlots: ['debezium', 'kept'] } };
  const settings = { slots: { kept: { type: 'logical' } }, postgresql: { use_slots: false } };
  expect((await observe(primary, settings)).cautions).toEqual([
    expect.stringContaining('asynchronous'),
    expect.stringContaining('use_slots'),
    expect.stringContaining(': barman.'),
    expect.stringContaining('A consumer of debezium, kept'),
  ]);
  const hooked = { ...settings, postgresql: { before_stop: 'disconnect-consumers' } };
  expect((await observe(primary, hooked)).cautions?.join()).not.toContain('A consumer');
  expect((await observe({}, { synchronous_mode: true, postgresql: {} })).cautions).toEqual([]);
});
