import type { RunEnd, RunEvent } from '@moult/rolling-upgrade/internal';
import { Scenario } from '@moult/rolling-upgrade/simulator';
import { describe, expect, test } from 'vitest';
import { describeStep } from '@moult/service/internal';
import { formatOutcome, stopCodes } from './outcome.js';
import { createRunStop, explainRunEnd, isDone } from './describe-run-end.js';
import { commandHints } from './command-hints.js';
import { linesFor, nothingShown, type Shown } from './run-lines.js';

const hints = commandHints('infra-v2', 'upgrade', 'nx');

function shownBy(events: readonly RunEvent[]): string[] {
  let shown: Shown = nothingShown;
  return events.flatMap((event) => {
    const next = linesFor(shown, event);
    ({ shown } = next);
    return next.lines;
  });
}

async function upgrade(scenario: Scenario): Promise<{ events: RunEvent[]; end: RunEnd }> {
  const events: RunEvent[] = [];
  const plan = await scenario.mustPlan('upgrade', '2');
  const end = await scenario.runOnce(plan, scenario.hands(), (event) => events.push(event));
  if (end.kind === 'killed') throw new Error('nobody kills a runner here');
  return { events, end };
}

const formatEnd = (end: RunEnd) => formatOutcome(explainRunEnd(end, hints, hints.other('rollback')));

describe('the output of a run', () => {
  test('has a line per step, with its duration and evidence', async () => {
    const { events, end } = await upgrade(new Scenario({ seed: 7, nodes: 3 }));
    const text = [...shownBy(events), ...formatEnd(end), ''].join('\n');
    await expect(text).toMatchFileSnapshot('__golden__/upgrade-of-three.transcript.txt');
    expect(isDone(end)).toBe(true);
  });

  test('omits the idle steps of a creation', async () => {
    const scenario = new Scenario({ seed: 7, nodes: 3, running: 'nothing' });
    const events: RunEvent[] = [];
    await scenario.runOnce(await scenario.mustPlan('create', '1'), scenario.hands(), (event) =>
      events.push(event),
    );
    const steps = shownBy(events).flatMap((line) => /^\S+ {2}\S+ +(\S+) +✓/.exec(line)?.[1] ?? []);
    expect([...new Set(steps)]).toEqual([
      'launch',
      'test-replacement',
      'attach-volume',
      'move-address',
      'mount-volume',
      'start-service',
      'prove',
    ]);
  });

  test('includes the success messages of machines', () => {
    const effect = {
      kind: 'convert-data',
      act: 'convert',
      instance: 'i-1',
      node: 'pg-0',
      version: '17',
      then: [],
    } as const;
    const answered = { kind: 'answered', at: 0, subject: 'cluster.closing', effect } as const;
    const events = [{ says: 'there are no statistics yet ' }, {}].map((result): RunEvent => ({
      ...answered,
      outcome: { kind: 'done', result },
    }));
    expect(shownBy(events)).toEqual(['00:00  cluster     convert-data      there are no statistics yet']);
  });

  test('repeats nothing while a step waits for the same thing', async () => {
    const { events } = await upgrade(new Scenario({ seed: 7, nodes: 3 }));
    expect(events.filter(({ kind }) => kind === 'waiting').length).toBeGreaterThan(20);
    const waits = shownBy(events).map((line) => line.slice(7));
    waits.forEach((line, index) => expect(line).not.toBe(waits[index - 1]));
  });
});

describe('the end of a run', () => {
  const halt = {
    subject: 'consul-2',
    step: 'prove',
    because: 'prove did not finish within 15 min',
    evidence: [
      {
        kind: 'not-yet',
        on: 'voters',
        says: '2 of 3 are voters',
        evidence: { voters: ['consul-1', 'consul-3'], needed: 3 },
      },
    ],
    safe: ['Example note about consul-2.'],
    next: [
      { command: 'resume', when: 'once the cause is fixed' },
      { command: 'abort', when: 'to end the run here' },
    ],
  } as const;

  test('a halt shows the node, the step, the evidence, the safe state and the next command', () => {
    expect(formatEnd({ kind: 'halted', halt })).toEqual([
      'halted at consul-2 prove: prove did not finish within 15 min',
      '  seen: voters: 2 of 3 are voters',
      '        voters = consul-1, consul-3',
      '        needed = 3',
      '  safe: Example note about consul-2.',
      '  resume: once the cause is fixed',
      '  abort: to end the run here',
      'reason: halted',
      'reason: deadline-exceeded',
      'next: npx nx run infra-v2:resume -- --because "…"',
      'also: npx nx run infra-v2:abort -- --because "…"',
    ]);
  });

  const log = 'kafka keeps failing: "java.io.IOException: Malformed line in checkpoint file"';
  const causeOf = (node: string) =>
    ({ kind: 'not-yet', on: 'member-health', says: `${node}: ${log}`, evidence: {} }) as const;

  test("a halt begins with the members' problem, and names it once", () => {
    const evidence = [...halt.evidence, causeOf('kv-1'), causeOf('kv-2')];
    expect(formatEnd({ kind: 'halted', halt: { ...halt, evidence } }).slice(0, 3)).toEqual([
      `halted at consul-2 prove: kv-1, kv-2: ${log} (prove did not finish within 15 min)`,
      '  seen: member-health: as above',
      '  seen: voters: 2 of 3 are voters',
    ]);
  });

  test('a halt for several failed members begins with one of their problems', () => {
    const causes = [
      causeOf('kv-1'),
      causeOf('kv-2'),
      { ...causeOf('kv-3'), says: 'kv-3: its data is damaged' },
    ];
    const evidence = causes.map((one) => ({ ...one, kind: 'no' }) as const);
    const because = causes.map(({ says }) => says).join('; ');
    expect(formatEnd({ kind: 'halted', halt: { ...halt, because, evidence } }).slice(0, 3)).toEqual([
      `halted at consul-2 prove: kv-1, kv-2: ${log} (other members fail too)`,
      '  seen: member-health: as above',
      '  seen: member-health: kv-3: its data is damaged',
    ]);
  });

  test('an abort that ends at a halt names its cause', () => {
    const facts = [
      { kind: 'halted', halt },
      { kind: 'aborted', because: 'lunch' },
    ] as const;
    const events = facts.map((fact): RunEvent => ({
      kind: 'recorded',
      entry: { seq: 1, id: '1', by: 'ada', at: 0, fact },
    }));
    expect(shownBy(events).at(-1)).toMatch(/aborted +at the halt: prove did not finish/);
  });

  test('a quotation is not repeated before a further problem', () => {
    const evidence = [causeOf('kv-1'), { ...causeOf('kv-2'), says: `kv-2: ${log}; it has no quorum` }];
    expect(formatEnd({ kind: 'halted', halt: { ...halt, evidence } })).toContain(
      '  seen: member-health: kv-2: kafka keeps failing: as above; it has no quorum',
    );
  });

  test('a refused call is quoted once, and a step of the whole cluster has no internal name', () => {
    const [subject, step] = ['cluster.opening', 'before-run'] as const;
    const evidence = [{ kind: 'no', on: 'service-call', says: log, evidence: {} }] as const;
    const end = { kind: 'halted', halt: { ...halt, subject, step, because: log, evidence } } as const;
    const effect = { kind: 'service-call', act: 'send', name: 'topic' } as const;
    const progress = shownBy([
      { kind: 'answered', at: 0, subject, effect, outcome: { kind: 'refused', because: log } },
      { kind: 'recorded', entry: { seq: 1, id: '1', by: 'ada', at: 0, fact: end } },
    ]);
    const lines = [...progress, ...formatEnd(end)];
    expect(lines.filter((line) => line.includes('Malformed'))).toEqual([
      `halted at cluster before-run: ${log}`,
    ]);
  });

  // Fails if `resume` is suggested before `rollback`: with a bad image, a resumed run only halts again.
  test('the next command after a bad canary is rollback', async () => {
    const scenario = new Scenario({ seed: 2, nodes: 3 });
    scenario.world.service.sickImages.add('ami-2');
    const { end } = await upgrade(scenario);
    const lines = formatEnd(end);
    expect(lines.filter((line) => line.startsWith('next: '))).toEqual(['next: npx nx run infra-v2:rollback']);
    expect(lines.filter((line) => line.startsWith('also: '))).toEqual([
      'also: npx nx run infra-v2:resume -- --because "…"',
      'also: npx nx run infra-v2:abort -- --because "…"',
    ]);
    expect(lines).toContain('  rollback: to end the run here and roll back to the previous image');
  });

  test.each<[RunEnd, number]>([
    [{ kind: 'finished', outcome: 'done', left: [] }, 0],
    [{ kind: 'finished', outcome: 'aborted', left: ['consul-1'] }, 3],
    [{ kind: 'finished', outcome: 'aborted', left: [] }, 3],
    [{ kind: 'halted', halt }, 3],
    [{ kind: 'paused', because: 'lunch' }, 3],
    [{ kind: 'interrupted', at: 'safe-point' }, 130],
    [{ kind: 'interrupted', at: 'now' }, 130],
    [{ kind: 'busy', by: 'ada@ops', until: 0 }, 3],
    [{ kind: 'overtaken', by: 'ada@ops' }, 3],
    [{ kind: 'other-plan', hash: 'abc' }, 3],
    [{ kind: 'blind', because: 'S3 does not answer' }, 3],
  ])('%j ends with its own exit code and, unless all is done, a next step', (end, code) => {
    expect(isDone(end) ? 0 : stopCodes[createRunStop({ hints }, end, describeStep('')).kind]).toBe(code);
    if (code !== 0) expect(formatEnd(end).join('\n')).toContain('next: npx nx run infra-v2:');
  });

  test('a lease that expired without a known successor does not rule out a takeover', () => {
    const [line = ''] = formatEnd({ kind: 'overtaken', by: 'nobody' });
    expect(line).toBe(
      'the lease has expired, and another run may have taken over; this command has changed nothing since.',
    );
  });
});
