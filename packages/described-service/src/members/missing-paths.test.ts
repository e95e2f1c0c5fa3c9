import type { ObservationFocus } from '@moult/rolling-upgrade/internal';
import { expect, test } from 'vitest';
import { rulesOf } from '../rules.js';
import { describedService } from '../service.js';
import { described, ledger, LedgerCluster, nodes } from '../test-support/ledger.js';

interface Situation {
  readonly second?: LedgerCluster['second'];
  readonly focus?: ObservationFocus;
  readonly queried?: readonly string[];
  /** The state that each node reports for its unit. */
  readonly unit?: string;
}

async function observe(
  changes: Record<string, unknown>,
  { second = {}, focus, queried, unit }: Situation = {},
) {
  await using cluster = new LedgerCluster();
  cluster.second = second;
  cluster.marker = '{ "value": "plan 1" }';
  const loaded = described(changes);
  const { adopted, ...usual } = await cluster.connect();
  const units = new Map(unit === undefined ? [] : nodes.map((node) => [node, 'ledger']));
  const connection = {
    ...usual,
    run: () => Promise.resolve({ code: 0, stdout: unit ?? '', stderr: '' }),
    ...(adopted && { adopted: { ...adopted, units } }),
  };
  const context = { connection, rules: rulesOf(loaded), snapshots: '' };
  return await describedService(loaded)
    .driver(context)
    .look(queried ?? nodes, focus);
}

const listChecks = (...conditions: string[]) => ({
  checks: conditions.map((that) => ({ that, otherwise: 'no' })),
});
const wrongLeader = { leader: 'status.chief' };
const readMarkerWith = (read: object) => ({ marker: { ...ledger.marker, read } });
const wrongMarker = readMarkerWith({ get: '/marker', value: 'text' });
const markerInStatus = readMarkerWith({ get: '/status', value: 'text' });
const failingMarker = readMarkerWith({ run: ['false'], value: 'text' });
const stoppingFirst = { stopping: [nodes[0]], returning: [] };

test.each([
  [wrongLeader, 'leader: status.chief has no value'],
  [{ voters: ['status.members[*]'] }, 'voters: status.members[*] has no value'],
  [{ voters: ['status.peers[*].uri'] }, 'voters: status.peers[*].uri has no value'],
  [{ healthy: [{ 'status.okay': true }] }, 'healthy row 1: status.okay has no value'],
  [{ healthy: ['status.okay == true'] }, 'healthy row 1: it has no value (No such key: okay)'],
  [
    { caughtUp: listChecks('true', 'status.lag == 0') },
    'caughtUp check 2: it has no value (No such key: lag)',
  ],
])('the mistake %j is named with its file and key', async (changes, clause) => {
  const { missingPath, cautions } = await observe(changes);
  const blocks = 'caughtUp' in changes ? 'catch-up' : 'start';
  expect(missingPath).toEqual({ blocks, because: `ledger.moult.yaml: ${clause}` });
  expect(cautions?.some((one) => one.includes(clause))).toBe('caughtUp' in changes);
});

test('a run that checks one member before its stop compares it with the others', async () => {
  const safeToStop = listChecks('status.lag == 0');
  expect((await observe({ safeToStop }, { focus: stoppingFirst })).missingPath?.blocks).toBe('stop');
  const second = { lag: 0 };
  expect((await observe({ safeToStop }, { focus: stoppingFirst, second })).missingPath).toBeUndefined();
});

test('a run that checks one member after its start compares it with the others', async () => {
  const caughtUp = listChecks('status.lag == 0');
  const focus = { stopping: [], returning: [nodes[0]] };
  expect((await observe({ caughtUp }, { focus })).missingPath?.blocks).toBe('catch-up');
  expect((await observe({ caughtUp }, { focus, second: { lag: 0 } })).missingPath).toBeUndefined();
});

test('a marker that no member reads is named with its file and key', async () => {
  expect((await observe(wrongMarker, { focus: stoppingFirst })).missingPath).toEqual({
    blocks: 'marker',
    because: 'ledger.moult.yaml: marker.read: text has no value',
  });
});

test.each<[string, Record<string, unknown>, Situation?]>([
  ['no run has written the marker', wrongMarker],
  ['the read of the marker fails', failingMarker, { focus: stoppingFirst }],
  ['one member reads the marker', markerInStatus, { focus: stoppingFirst, second: { text: 'a b' } }],
  ['one member has the value', wrongLeader, { second: { chief: '10.0.0.1' } }],
  ['the value is null', wrongLeader, { second: { chief: null } }],
  ['a list is empty', { voters: ['status.peers[voter=maybe].url'] }],
  ['an expression gives an empty list', { voters: ['status.peers.filter(one, false)'] }],
  ['a member is not queried', wrongLeader, { queried: nodes.slice(1) }],
  ['the members are starting', { ...wrongLeader, starting: 'status.ok' }],
  ['the members have no quorum', { ...wrongLeader, noQuorum: ['c-1'] }],
  ['another row may hold later', { healthy: [{ 'status.okay': true }, { 'status.ok': false }] }],
  ['another check is false', { caughtUp: listChecks('false', 'status.lag == 0') }],
  ['the members are unhealthy', { healthy: ['!status.ok'], caughtUp: listChecks('status.lag == 0') }],
])('no path is blamed if %s', async (_, changes, situation) => {
  expect((await observe(changes, situation)).missingPath).toBeUndefined();
});

test.each([
  [{ version: 'status.release' }, 'version: status.release has no value'],
  [
    { ask: { ...ledger.ask, more: { get: '/more', when: 'status.full' } } },
    'when: status.full has no value: No such key: full',
  ],
  [{ roles: { any: 'status.role == 1' } }, 'roles.any: No such key: role'],
])('the answers do not fit %j', async (changes, clause) => {
  const [member] = (await observe(changes)).members;
  expect(member?.answer).toEqual({ kind: 'silent', isUnfit: true, because: `ledger.moult.yaml: ${clause}` });
});

test('a member that is sealed until its initialization ends may lack any value', async () => {
  const unit = 'create.initialize has not finished';
  const safeToStop = listChecks('true');
  const [member] = (await observe({ safeToStop, same: 'status.cluster_id' }, { unit })).members;
  expect(member?.answer).toEqual({
    kind: 'silent',
    because: `${unit}; same: status.cluster_id has no value`,
  });
  expect((await observe({ safeToStop, ...wrongLeader }, { unit })).missingPath).toBeUndefined();
});

test('the rules name the file and the key of each call', () => {
  const { sources } = rulesOf(described({ beforeStop: { drain: { post: '/drain' } } }));
  expect(sources).toEqual({ calls: { drain: 'ledger.moult.yaml: beforeStop.drain' } });
});
