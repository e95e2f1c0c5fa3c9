import { expect, test } from 'vitest';
import { buildObservedService, type Faults } from '../../testing/switching-cluster.js';
import { decideSwitchover, type SwitchoverFacts } from './decide-switchover.js';

function decide(candidate: string | undefined, faults: Faults = {}, more: Partial<SwitchoverFacts> = {}) {
  const traits = { name: 'kv', leadership: 'transfer' } as const;
  return decideSwitchover({
    seen: buildObservedService('kv-1', faults),
    traits,
    candidate,
    maxLag: 250,
    ...more,
  });
}

test('a named candidate is chosen, and otherwise the most advanced one', () => {
  const faults = { 'kv-2': { appliedIndex: 750 } };
  expect(decide('kv-2', faults)).toEqual({ kind: 'transfer', from: 'kv-1', to: 'kv-2' });
  expect(decide(undefined, faults)).toEqual({ kind: 'transfer', from: 'kv-1', to: 'kv-3' });
});

test('the leader needs no transfer, even beside an unhealthy member', () => {
  expect(decide('kv-1', { 'kv-3': 'silent' })).toEqual({ kind: 'already-leads', leader: 'kv-1' });
});

test.each<Faults[string]>([{ mayLead: false }, { isNonVoter: true, voters: ['kv-1', 'kv-3'] }])(
  'a barred member is never the candidate: %j',
  (fault) => {
    expect(decide('kv-2', { 'kv-2': fault })).toMatchObject({ kind: 'refused', reason: 'not-supported' });
    expect(decide(undefined, { 'kv-2': fault })).toMatchObject({ to: 'kv-3' });
  },
);

test.each<Faults[string]>([
  { appliedIndex: 749 },
  { appliedIndex: undefined as never },
  { waitsFor: ['a partition is out of sync'] },
  { digest: 'other' },
])('a lagging member is never the candidate: %j', (fault) => {
  expect(decide('kv-2', { 'kv-2': fault })).toMatchObject({ reason: 'member-unhealthy', isTransient: true });
  expect(decide(undefined, { 'kv-2': fault })).toMatchObject({ to: 'kv-3' });
});

test('without a candidate, the refusal has the reason of each member', () => {
  expect(decide(undefined, { 'kv-2': { mayLead: false }, 'kv-3': { appliedIndex: 1 } })).toMatchObject({
    isTransient: true,
    because: [expect.stringContaining('kv-2 cannot lead'), expect.stringContaining('999 entries behind')],
  });
});

test.each<Faults>([{ 'kv-2': { healthy: false } }, { 'kv-2': 'silent' }, { 'kv-3': 'silent' }])(
  'every member but the leader must be healthy: %j',
  (faults) => {
    expect(decide('kv-2', faults)).toMatchObject({ kind: 'refused', reason: 'member-unhealthy' });
  },
);

test('an unhealthy leader hands over, unless it does not respond', () => {
  expect(decide('kv-2', { 'kv-1': { healthy: false } })).toMatchObject({ kind: 'transfer' });
  expect(decide('kv-2', { 'kv-1': 'silent' })).toMatchObject({
    because: [expect.stringContaining('kv-1 does not respond')],
  });
});

test.each(['kv-3', null])('members that disagree on the leader are refused: one reports %s', (leader) => {
  expect(decide('kv-2', { 'kv-3': { leader } })).toMatchObject({ reason: 'member-unhealthy' });
});

test('an unsafe setting or work of the whole cluster is refused', () => {
  const seen = buildObservedService('kv-1');
  const unsafe = [{ node: 'kv-2', setting: 'locales', value: 'shop', because: 'it sorts in another order' }];
  expect(decide('kv-2', {}, { seen: { ...seen, unsafe } })).toMatchObject({ reason: 'unsafe-setting' });
  expect(decide('kv-2', {}, { seen: { ...seen, waitsFor: ['an index build'] } })).toMatchObject({
    kind: 'refused',
  });
});

test('a service that only elects is refused, but not for a version that no member has reported', () => {
  const traits = { name: 'kv', leadership: 'election' } as const;
  expect(decide('kv-2', {}, { traits })).toMatchObject({ reason: 'not-supported' });
  const faults = { 'kv-1': 'silent', 'kv-2': 'silent', 'kv-3': 'silent' } as const;
  expect(decide('kv-2', faults, { traits })).toMatchObject({ reason: 'member-unhealthy' });
});
