import { consul } from '@moult/consul-probe/service';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { ClusterConnection } from '@moult/service';
import { expect, test } from 'vitest';
import { observeUntilHealthy } from '../observe-until-healthy.js';
import { MemberInspector } from './member-inspector.js';
import type { UnitEvidence } from './unit-evidence.js';

const damage = '[ERROR] agent: Error starting agent: error="Failed to start Raft: invalid database"';
const noSpace = '[ERROR] failed to read WAL, cannot be repaired: no space left on device';
const seen: ObservedService = {
  members: [{ node: 'kv-1', at: 0, answer: { kind: 'silent', because: 'timeout' } }],
  guard: { kind: 'unread' },
  unsafe: [],
};

function createInspector(evidence: Partial<UnitEvidence> | Error, now = () => 0) {
  const stdout = JSON.stringify(
    Object.assign(
      {
        state: 'failing',
        result: 'exit-code',
        lines: [damage],
        lastLine: '',
        full: [],
        isNearlyFull: false,
        stalledSeconds: 0,
        wasReady: false,
        restarts: 4,
        ageSeconds: 9_000,
      },
      evidence,
    ),
  );
  const connection: ClusterConnection = {
    nodes: ['kv-1'],
    now,
    forward: () => Promise.reject(new Error('unused')),
    secrets: () => Promise.resolve(new Map([['key', 'a-stored-value']])),
    run: () =>
      evidence instanceof Error ? Promise.reject(evidence) : Promise.resolve({ code: 0, stdout, stderr: '' }),
  };
  return new MemberInspector(consul, connection);
}

const readProblem = ({ members }: ObservedService) => members[0]?.answer.problems?.[0];

test.each<[string, Partial<UnitEvidence> | Error, string | undefined]>([
  ['a unit that keeps failing', {}, 'damaged-data'],
  ['a running unit', { state: 'running' }, undefined],
  ['a stopped unit', { state: 'stopped' }, 'stopped'],
  ['a stalled volume', { stalledSeconds: 12 }, 'volume-stalled'],
  ['a full data volume', { full: ['data'] }, 'disk-full'],
  [
    'a failed allocation on a nearly full volume',
    { lines: [noSpace, damage], isNearlyFull: true },
    'disk-full',
  ],
  ['a failed allocation elsewhere', { lines: [noSpace, damage] }, 'crashing'],
  ['a nearly full volume', { isNearlyFull: true }, 'damaged-data'],
  ['a full root disk', { full: ['root'] }, 'machine-fault'],
  ['an I/O error', { lines: ['read raft.db: input/output error', damage] }, 'machine-fault'],
  ['a file of another user', { lines: ['open /raft.db: permission denied', damage] }, 'blocked'],
  ['a denied request', { lines: ['auth: permission denied', damage] }, 'damaged-data'],
  ['a JVM option', { lines: ['-XX:+ExitOnOutOfMemoryError', damage] }, 'damaged-data'],
  ['a later start', { lines: [damage, '==> Consul agent running!'] }, 'crashing'],
  ['a timeout', new Error('timeout'), undefined],
])('a report of damage with %s', async (_, evidence, kind) => {
  expect(readProblem(await createInspector(evidence).inspect(seen, ['kv-1']))?.kind).toBe(kind);
});

test.each<[string, Partial<UnitEvidence>, string | undefined]>([
  ['has just started', { state: 'running' }, 'catching-up'],
  ['is being started', { state: 'starting' }, 'catching-up'],
  ['is being stopped', { state: 'stopping' }, undefined],
  ['has started long ago', { state: 'running', ageSeconds: 9_000 }, undefined],
  ['has reported that it works', { state: 'running', wasReady: true }, undefined],
  ['has a full disk', { state: 'running', full: ['data'] }, 'disk-full'],
])('a member that does not answer, and whose unit %s', async (_, evidence, kind) => {
  const { members } = await createInspector({ lines: [], ageSeconds: 20, ...evidence }).inspect(seen, [
    'kv-1',
  ]);
  expect(members[0]?.answer.problems?.map((one) => one.kind).join()).toBe(kind);
});

test.each<[Partial<UnitEvidence>, string]>([
  [{ lines: ['[ERROR] bad a-stored-value', '[ERROR] shutting down'], lastLine: 'bye' }, 'bad (redacted)'],
  [{ lines: ['[ERROR] no leader', '[ERROR] retrying', 'panic: nil map'] }, 'no leader … panic: nil map'],
  [{ lines: [], lastLine: 'the tag is missing' }, 'the tag is missing'],
])('the first error of an unknown crash is quoted without secrets', async (evidence, quote) => {
  expect(readProblem(await createInspector(evidence).inspect(seen, ['kv-1']))).toEqual({
    kind: 'crashing',
    restarts: 4,
    message: `consul keeps failing: "${quote}"`,
  });
});

test('a routine last line is not quoted as the cause', async () => {
  const inspector = createInspector({ lines: [], lastLine: '[INFO] agent: loaded' });
  expect(readProblem(await inspector.inspect(seen, ['kv-1']))?.message).toBe('consul keeps failing');
});

test('a run learns the cause in the background, and forgets it once the member is healthy', async () => {
  let now = 0;
  const { addKnownProblems } = createInspector({}, () => now);
  expect(addKnownProblems(seen)).toEqual(seen);
  now = 20_000;
  await expect.poll(() => readProblem(addKnownProblems(seen))?.kind).toBe('damaged-data');
  const { service: healthy } = await new Scenario({ seed: 1, nodes: 3 }).observe();
  expect(addKnownProblems(healthy)).toEqual(healthy);
  expect(addKnownProblems(seen)).toEqual(seen);
});

test('a finding expires, so that one slow inspection cannot confirm a failure', async () => {
  let now = 0;
  const { addKnownProblems } = createInspector({}, () => now);
  addKnownProblems(seen);
  now = 15_000;
  await expect.poll(() => readProblem(addKnownProblems(seen))?.kind).toBe('damaged-data');
  now = 35_000;
  expect(addKnownProblems(seen)).toEqual(seen);
});

test('an observation outside a run waits for the inspection', async () => {
  const scenario = new Scenario({ seed: 1, nodes: 3 });
  const driver = { look: () => Promise.resolve(seen) };
  const ports = { ...scenario.hands().ports, driver, inspect: createInspector({}).inspect };
  const { service } = await observeUntilHealthy(ports, scenario.release('1'), 1);
  expect(readProblem(service)?.kind).toBe('damaged-data');
});
