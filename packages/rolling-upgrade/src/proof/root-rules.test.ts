import { describe, expect, test } from 'vitest';
import type { Observation } from '../model/observation.js';
import type { StepName } from '../model/step-name.js';
import type { Plan } from '../plan/plan.js';
import { type AtStep, atStep, longWatched, says, silence, type Writable } from '../test-support/at-step.js';

type EditableObservation = Writable<Observation>;
type Answer = Extract<EditableObservation['guests'][number]['answer'], { kind: 'answered' }>;

function at(step: StepName): Promise<AtStep> {
  return atStep(step, { strategy: 'replace-root-volume' });
}

/** Changes the status that the first node's instance reports. */
function guest(seen: EditableObservation, change: (answer: Answer) => void): void {
  for (const { instance, answer } of seen.guests)
    if (instance === 'i-001' && answer.kind === 'answered') change(answer);
}

function rootsIn(seen: EditableObservation): NonNullable<EditableObservation['cloud']['roots']> {
  if (seen.cloud.roots === undefined) throw new Error('root volumes were looked at');
  return seen.cloud.roots;
}

describe('before the service of a node is stopped in place', () => {
  test('the usual take-down gates apply', async () => {
    const here = await at('take-down');
    expect(here.decide()).toMatchObject({ kind: 'act', effect: { kind: 'stop-service', instance: 'i-001' } });
    expect(here.decide((seen) => silence(seen, 'kv-2'))).toMatchObject({ kind: 'wait' });
  });

  test('the stop of an unhealthy, unreachable node is skipped only if the cluster can spare it', async () => {
    const here = await at('take-down');
    const silent =
      (others: (seen: EditableObservation) => void) => (seen: EditableObservation, plan: Writable<Plan>) => {
        for (const move of plan.moves) if (move.node === 'kv-1') move.place = 'unhealthy';
        for (const one of seen.guests)
          if (one.instance === 'i-001') one.answer = { kind: 'silent', because: 'no SSH banner' };
        silence(seen, 'kv-1');
        others(seen);
      };
    expect(here.decide(silent(() => undefined))).toMatchObject({ kind: 'pass', step: 'take-down' });
    expect(here.decide(silent((seen) => silence(seen, 'kv-2'))).kind).toBe('wait');
  });

  test('its data must not be on the root volume, where it would be lost', async () => {
    const here = await at('take-down');
    const decision = here.decide((seen) => guest(seen, (answer) => (answer.dataOn = 'vol-root-of-i-001')));
    expect(decision).toMatchObject({
      kind: 'halt',
      halt: { because: 'the data of kv-1 is on vol-root-of-i-001, not on vol-1' },
    });
    const recorded = here.decide((seen, plan) => {
      plan.roots = [{ node: 'kv-1', volume: 'vol-root-of-i-001', image: 'ami-1' }];
      guest(seen, (answer) => (answer.dataOn = 'vol-root-of-i-001'));
    });
    expect(recorded).toMatchObject({ kind: 'act', effect: { kind: 'stop-service' } });
  });
});

describe('before a root volume is replaced', () => {
  test('nothing blocks it once both volumes are snapshotted', async () => {
    const here = await at('replace-root');
    const effect = {
      kind: 'replace-root',
      volume: 'vol-root-of-i-001',
      by: { kind: 'image', image: 'ami-2' },
    };
    expect(here.decide()).toMatchObject({ kind: 'act', effect });
  });

  test('its own snapshot must exist', async () => {
    const here = await at('replace-root');
    expect(here.decide((seen) => (rootsIn(seen).snapshots = [])).kind).toBe('wait');
  });

  test('a snapshot of the data at rest must exist', async () => {
    const here = await at('replace-root');
    expect(here.decide((seen) => (seen.cloud.snapshots = [])).kind).toBe('wait');
  });

  test('a snapshot that failed is taken again', async () => {
    const here = await at('replace-root');
    const failed = here.decide((seen) => seen.cloud.snapshots.forEach((one) => (one.state = 'error')));
    expect(failed).toMatchObject({ kind: 'reopen', step: 'snapshot-volume', attempt: 2 });
  });

  test('the service must be stopped', async () => {
    const here = await at('replace-root');
    expect(here.decide((seen) => guest(seen, (answer) => (answer.service = 'running')))).toMatchObject({
      kind: 'reopen',
      step: 'save-snapshot',
    });
  });
});

describe('before a node counts as healthy', () => {
  test('a response from the old root volume does not count for the new one', async () => {
    const here = await at('test-replacement');
    expect(here.decide()).toMatchObject({ kind: 'pass', step: 'test-replacement' });
    expect(here.decide((seen) => guest(seen, (answer) => (answer.root = 'vol-root-of-i-001'))).kind).toBe(
      'wait',
    );
  });

  test('its service must run on the planned data volume', async () => {
    const here = await at('prove');
    const watch = longWatched('kv-1', here);
    expect(here.decide(undefined, watch).kind).toBe('pass');
    const onRoot = (seen: EditableObservation): void =>
      guest(seen, (answer) => (answer.dataOn = 'vol-root-1'));
    expect(here.decide(onRoot, watch).kind).toBe('wait');
  });

  test('it must be the same member, and not an empty one under its name', async () => {
    const here = await at('prove');
    const empty = (seen: EditableObservation): void =>
      says(seen, 'kv-1', (answer) => (answer.member = 'member-of-nothing'));
    expect(here.decide(empty, longWatched('kv-1', here))).toMatchObject({
      kind: 'halt',
      halt: { because: 'its member ID changed from member-of-vol-1 to member-of-nothing' },
    });
  });
});

describe('before the old root volume is removed', () => {
  test('the cluster must be fully healthy', async () => {
    const here = await at('retire-old');
    const effect = { kind: 'remove-root', volume: 'vol-root-of-i-001' };
    expect(here.decide()).toMatchObject({ kind: 'act', effect });
    expect(here.decide((seen) => silence(seen, 'kv-3')).kind).toBe('wait');
  });

  test('its snapshot must be complete', async () => {
    const here = await at('retire-old');
    const pending = (seen: EditableObservation): void =>
      rootsIn(seen).snapshots.forEach((one) => (one.state = 'pending'));
    expect(here.decide(pending).kind).toBe('wait');
  });

  test('it must not be attached elsewhere', async () => {
    const here = await at('retire-old');
    const borrowed = (seen: EditableObservation): void =>
      rootsIn(seen).volumes.forEach((one) => (one.attachment = { kind: 'attached', instance: 'i-009' }));
    expect(here.decide(borrowed)).toMatchObject({ kind: 'pass' });
  });
});
