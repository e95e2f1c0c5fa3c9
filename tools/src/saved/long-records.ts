import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseReport, type RunReport } from '@moult/report';
import { type Entry, parseEntry } from '@moult/rolling-upgrade';

const stored = join(import.meta.dirname, '../../testdata/released/b7c8857');
const textOf = (name: string): string => readFileSync(join(stored, name), 'utf8');

/** The report of a real upgrade, with its time-dependent data repeated `times` times. */
export function longReport(times: number): RunReport {
  const parsed = parseReport(textOf('report.json'));
  if (parsed.kind !== 'report') throw new Error(parsed.because);
  const { report } = parsed;
  const lengthMs = 300_000;
  const { from } = report.window;
  const again = <T>(make: (shiftMs: number) => readonly T[]): T[] =>
    Array.from({ length: times }, (_, index) => make(index * lengthMs)).flat();
  const counts = { sent: 100, acknowledged: 100, failed: 0, unknown: 0 };
  const window = { from, to: from + times * lengthMs };
  return {
    ...report,
    window,
    timeline: {
      lanes: report.timeline.lanes.map(({ node, spans }) => ({
        node,
        spans: again((ms) => spans.map((span) => ({ ...span, from: span.from + ms, to: span.to + ms }))),
      })),
      marks: again((ms) => [{ at: from + ms, kind: 'runner', node: null, says: 'another took over' }]),
    },
    gates: again((ms) => report.gates.map((gate) => ({ ...gate, at: gate.at + ms }))),
    traffic: {
      ...window,
      verdict: { kind: 'within' },
      everyMs: 10,
      minimumPerSecond: 50,
      maxGapMs: 1_000,
      due: 30_000 * times,
      writes: counts,
      refused: 0,
      reads: counts,
      perSecond: 100,
      successRatio: 1,
      latency: null,
      gaps: [{ ...window, ms: 100, during: [] }],
      groups: [],
      series: Array.from({ length: 300 * times }, (_, second) => {
        const at = from + second * 1_000;
        return { ...counts, from: at, to: at + 1_000, p50: 5, p99: 20 };
      }),
    },
  };
}

/** The journal of a real upgrade, padded to `length` entries with runner takeovers. */
export function longJournal(length: number): readonly Entry[] {
  const objects = JSON.parse(textOf('state-bucket.json')) as Readonly<Record<string, string>>;
  const names = Object.keys(objects).filter((name) => name.includes('/journal/'));
  const last = names.map((name) => name.split('/').at(-2)).at(-1);
  const real = names
    .filter((name) => name.includes(`/${last ?? ''}/`))
    .sort()
    .map((name) => parseEntry(objects[name] ?? ''));
  const more = Array.from({ length: length - real.length }, (_, index): Entry => {
    const seq = real.length + index;
    return {
      seq,
      id: `later/${seq}`,
      at: seq,
      by: 'later',
      fact: { kind: 'runner-attached', epoch: 1000 + seq },
    };
  });
  return [...real, ...more];
}
