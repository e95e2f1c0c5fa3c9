import type { Operation } from '@moult/history-checker/internal';
import { beforeAll, expect, test } from 'vitest';
import { busyHost, verdictOf } from '../test-support/controls.js';
import { lastValues, simulateEvidence, onEveryMember } from '../test-support/material.js';
import { provedCheck } from '../scenario/upgrade.js';
import type { Evidence } from '../checks/evidence.js';
import type { Leftovers } from '../leftovers/leftovers.js';

let seen: Evidence;

beforeAll(async () => {
  seen = await simulateEvidence();
});

/** The verdict on a simulated rehearsal, with the observations in `changed` overridden. */
function verdictOn(
  changed: Partial<Evidence>,
  left: Leftovers = { kind: 'nothing' },
): ReturnType<typeof verdictOf> {
  return verdictOf({ ...seen, ...changed }, left);
}

/** Expects the same verdict on an idle and a busy host, and returns it. */
function verdictAnywhere(...[changed, left]: Parameters<typeof verdictOn>): ReturnType<typeof verdictOn> {
  const watched = { ...(changed.watched ?? seen.watched), host: busyHost };
  const onBusy = verdictOn({ ...changed, watched }, left);
  expect(onBusy.kind).toBe(verdictOn(changed, left).kind);
  return onBusy;
}

function withOperations(operations: readonly Operation[]): Pick<Evidence, 'watched'> {
  return { watched: { ...seen.watched, record: { ...seen.watched.record, operations } } };
}

test('the unmodified evidence passes; each control below changes one thing', () => {
  expect(verdictAnywhere({})).toEqual({ kind: 'passed', says: '' });
});

test('an acknowledged write that a member lacks fails, and the member is named', () => {
  if (seen.readBack.kind !== 'read') throw new Error('the material was read back');
  const members = new Map(seen.readBack.members);
  const held = new Map(members.get('kv-2'));
  const [[key] = ['']] = held;
  held.delete(key);
  members.set('kv-2', held);
  const { kind, says } = verdictAnywhere({ readBack: { kind: 'read', members } });
  expect(kind).toBe('failed');
  expect(says).toContain('Check failed: no acknowledged write was lost');
  expect(says).toContain('kv-2');
  expect(says).toContain(key);
});

test('a member that could not be read back prevents a pass', () => {
  const readBack = { kind: 'unreadable', member: 'kv-3', key: 'k1', because: 'no route' } as const;
  const { kind, says } = verdictAnywhere({ readBack });
  expect(kind).toBe('no-verdict');
  expect(says).toContain('k1 could not be read on kv-3: no route');
});

test('a stale read fails and is named', () => {
  const { operations } = seen.watched.record;
  const writes = operations.filter((one) => one.kind === 'write' && one.key === 'k3');
  const [first, second] = writes;
  if (first?.kind !== 'write' || second === undefined) throw new Error('k3 was written twice');
  const at = (second.end ?? 0) + 1;
  const stale: Operation = {
    client: 'all-1@kv-1',
    kind: 'read',
    key: 'k3',
    start: at,
    end: at + 1,
    outcome: 'ok',
    returned: first.value,
  };
  const { kind, says } = verdictAnywhere(withOperations([...operations, stale]));
  expect(kind).toBe('failed');
  expect(says).toContain('Check failed: the history is linearizable');
  expect(says).toContain('stale read');
});

const oneAtATime = 'no node was taken down while another was out';

test('a node taken down while another is out fails, and both are named', () => {
  const down = seen.run.entries.find(
    ({ fact }) => fact.kind === 'effect-intended' && fact.step === 'take-down' && fact.subject !== 'kv-1',
  );
  if (down === undefined || !('subject' in down.fact)) throw new Error('a node was taken down');
  const samples = seen.watched.samples.map((sample) =>
    sample.node === 'kv-1' && sample.asked > down.at - 20_000 && sample.asked < down.at + 1_000
      ? { ...sample, answer: { kind: 'silent', because: 'planted' } as const }
      : sample,
  );
  const { kind, says } = verdictAnywhere({ watched: { ...seen.watched, samples } });
  expect(kind).toBe('failed');
  expect(says).toContain(`Check failed: ${oneAtATime}`);
  expect(says).toContain(`${down.fact.subject} was taken down`);
  expect(says).toContain('while kv-1 was out');
  expect(says).toContain('Check failed: the quorum held throughout');
});

test('a node taken down before the previous one was verified fails', () => {
  const entries = seen.run.entries.filter(
    ({ fact }) => !(fact.kind === 'step-passed' && fact.step === 'prove' && fact.subject === 'kv-1'),
  );
  const { kind, says } = verdictAnywhere({ run: { ...seen.run, entries } });
  expect(kind).toBe('failed');
  expect(says).toContain(`Check failed: ${oneAtATime}`);
  expect(says).toMatch(/kv-\d was taken down before kv-1 was verified as healthy/);
});

test('a volume replaced by an empty one fails for the changed volume and for the missing data', () => {
  const nodes = seen.nodes.map((one) =>
    one.node === 'kv-2' && one.after !== null
      ? { ...one, after: { ...one.after, volume: 'vol-of-somebody-else', nodeId: 'id-that-is-new' } }
      : one,
  );
  const empty = new Map(onEveryMember(seen.loaded.values)).set('kv-2', new Map());
  const loaded = { values: seen.loaded.values, readBack: { kind: 'read', members: empty } as const };
  const { kind, says } = verdictAnywhere({ nodes, loaded });
  expect(kind).toBe('failed');
  expect(says).toContain('Check failed: every node kept its volume');
  expect(says).toContain('Check failed: every node kept its node id');
  expect(says).toContain('kv-2 lacks 2 of 2 values, starting with loaded/1');
});

test('traffic that stopped gives no verdict, because an outage cannot be detected without requests', () => {
  const { operations, schedule } = seen.watched.record;
  const stopped = operations.filter(({ start }) => start < schedule.from + 5_000);
  const held = onEveryMember(lastValues(stopped));
  const { kind, says } = verdictAnywhere({
    ...withOperations(stopped),
    readBack: { kind: 'read', members: held },
  });
  expect(kind).toBe('no-verdict');
  expect(says).toContain('Too little traffic for a verdict: 80 writes sent in 5.00 s');
});

/** The members' health polls as they would be if the polling process had stalled at `from` for `ms`. */
function standingStill(from: number, ms: number): Pick<Evidence, 'watched'> {
  const answer = { kind: 'not-sampled', because: 'planted' } as const;
  const samples = seen.watched.samples.map((one) =>
    one.asked >= from && one.asked < from + ms ? { ...one, answer } : one,
  );
  return { watched: { ...seen.watched, samples } };
}

const alwaysSampled = 'every member was sampled throughout the run';

test('a short stall of the sampler is not an outage, but a long one or many leave the quorum undecided', () => {
  const from = (seen.watched.samples[0]?.asked ?? 0) + 5_000;
  expect(verdictOn(standingStill(from, 1_000))).toEqual({ kind: 'passed', says: '' });
  const { kind, says } = verdictOn(standingStill(from, 8_000));
  expect(kind).toBe('no-verdict');
  expect(says).toContain(`Check undecided: ${alwaysSampled} (kv-1: `);
  const often = seen.watched.samples.map((one, index) =>
    index % 30 < 3 ? { ...one, answer: { kind: 'not-sampled', because: 'planted' } as const } : one,
  );
  expect(verdictOn({ watched: { ...seen.watched, samples: often } }).kind).toBe('no-verdict');
});

test('clients or a sampler that stopped before the run ended give no verdict', () => {
  const { record, samples } = seen.watched;
  const end = (seen.run.entries.at(-1)?.at ?? 0) - 10_000;
  const operations = record.operations.filter(({ start }) => start < end);
  const ended = { ...record, operations, schedule: { ...record.schedule, to: end } };
  const readBack = { kind: 'read', members: onEveryMember(lastValues(operations)) } as const;
  const clients = verdictAnywhere({ watched: { ...seen.watched, record: ended }, readBack });
  expect(clients.kind).toBe('no-verdict');
  expect(clients.says).toContain('until the run ended (the clients stopped 10.0 s before the run ended)');
  const sampler = verdictAnywhere({
    watched: { ...seen.watched, samples: samples.filter(({ asked }) => asked < end) },
  });
  expect(sampler.kind).not.toBe('passed');
  expect(sampler.says).toContain(alwaysSampled);
});

test('a member that left and rejoined fails', () => {
  const samples = seen.watched.samples.map((sample, index) =>
    index === 40 && sample.answer.kind === 'answered'
      ? { ...sample, answer: { ...sample.answer, configuration: ['id-of-kv-1', 'id-of-kv-3'] } }
      : sample,
  );
  const { kind, says } = verdictAnywhere({ watched: { ...seen.watched, samples } });
  expect(kind).toBe('failed');
  expect(says).toContain('Check failed: no member left or joined the cluster');
});

test('a force-detached volume fails and is named', () => {
  const { kind, says } = verdictAnywhere({
    detaches: [{ time: '2026-01-01T00:00:00Z', volume: 'vol-9', forced: 'yes' }],
  });
  expect(kind).toBe('failed');
  expect(says).toContain('vol-9');
});

test('a leftover resource fails and is named', () => {
  const { kind, says } = verdictAnywhere({}, { kind: 'some', what: ['loop device /dev/loop7 /var/lib/x'] });
  expect(kind).toBe('failed');
  expect(says).toContain('/dev/loop7');
});

test('a failed search for leftover resources prevents a pass', () => {
  const { kind, says } = verdictAnywhere({}, { kind: 'not-looked', because: 'no losetup here' });
  expect(kind).toBe('no-verdict');
  expect(says).toContain('no resources are left over (no losetup here)');
});

test('an upgrade that was refused before it started fails with the refusal, and keeps the evidence', () => {
  const says = 'kv-2 is not healthy, so no plan is made.';
  const run = { ...seen.run, run: 'not started', plan: { ...seen.run.plan, moves: [] }, entries: [] };
  const verdict = verdictAnywhere({ run, scenario: [provedCheck({ code: 4, says })] });
  expect(verdict.kind).toBe('failed');
  expect(verdict.says).toContain(`exit code 4: ${says}`);
  expect(verdict.says).toContain('No run was started.');
  expect(verdict.says).toContain(`${alwaysSampled} (no run was started)`);
});

test('an upgrade that finishes with work remaining fails, although its journal is complete', () => {
  const says = 'Example failure after the last step.';
  const verdict = verdictAnywhere({ scenario: [provedCheck({ code: 3, says })] });
  expect(verdict.kind).toBe('failed');
  expect(verdict.says).toContain(says);
});

test('a heavy load below half of its aim prevents a pass, but hides no failure', () => {
  const load = { unit: 'bytes', aimPerSecond: 20e6, reachedPerSecond: 10e6, lastError: 'disk full' } as const;
  expect(verdictAnywhere({ load })).toEqual({ kind: 'passed', says: '' });
  const weak = { ...load, reachedPerSecond: 10e6 - 1 };
  expect(verdictAnywhere({ load: weak })).toEqual({
    kind: 'no-verdict',
    says: 'Check undecided: the heavy load reached half of its aim (9.9 MB/s of 20 MB/s; last error: disk full).',
  });
  expect(verdictAnywhere({ load: weak }, { kind: 'some', what: ['vol-1'] }).kind).toBe('failed');
});
