import { expect, test } from 'vitest';
import type { BuildEvent } from './events.js';
import { stepsAsWaits, Waits } from './waits.js';

/** Polls for due progress lines once per second and returns each line with the second in which it appeared. */
function told(
  seconds: number,
  happens: (waits: Waits, second: number) => void,
): readonly (readonly [second: number, line: string])[] {
  let now = 0;
  const waits = new Waits(() => now);
  const lines: [number, string][] = [];
  for (let second = 0; second <= seconds; second += 1) {
    now = second * 1000;
    happens(waits, second);
    for (const line of waits.due()) lines.push([second, line]);
  }
  return lines;
}

// The user must never wait more than five seconds without being told what the build is waiting for.
test('a wait is reported after five seconds, then less often while its status is unchanged', () => {
  const lines = told(70, (waits, second) => {
    if (second === 0) waits.begin('log in');
  });
  expect(lines).toEqual([
    [5, 'log in (5 s)'],
    [35, 'log in (35 s)'],
    [65, 'log in (65 s)'],
  ]);
});

test('a changed status is reported sooner, and a short wait is never reported', () => {
  const lines = told(30, (waits, second) => {
    if (second === 0) {
      using short = waits.begin('short');
      short.know('it was quick');
      const base = waits.begin('boot');
      base.know('it is pending');
    }
    if (second === 7) waits.begin('another');
  });
  expect(lines).toEqual([
    [5, 'boot (5 s): it is pending'],
    [12, 'another (5 s)'],
  ]);
  let wait: ReturnType<Waits['begin']> | undefined;
  const news = told(30, (waits, second) => {
    if (second === 0) wait = waits.begin('boot');
    wait?.know(`line ${String(second)}`);
  });
  expect(news.map(([second]) => second)).toEqual([5, 15, 25]);
});

test('a line written by the caller postpones the next report', () => {
  let wait: ReturnType<Waits['begin']> | undefined;
  const lines = told(12, (waits, second) => {
    if (second === 0) wait = waits.begin('create');
    if (second === 4) wait?.mentioned();
  });
  expect(lines).toEqual([[9, 'create (9 s)']]);
});

test('a build step is reported with its last line of output', () => {
  let now = 0;
  const waits = new Waits(() => now);
  const watch = stepsAsWaits(waits, 'image v1: ');
  const tell = (...events: readonly BuildEvent[]): readonly string[] => {
    for (const event of events) watch(event);
    now += 1000;
    return waits.lines();
  };
  expect(tell({ kind: 'step-started', step: 'upload' })).toEqual(['image v1: upload (1 s)']);
  expect(tell({ kind: 'output', step: 'upload', text: 'one\ntwo\n\n' })).toEqual([
    'image v1: upload (2 s): two',
  ]);
  expect(tell({ kind: 'step-done', step: 'upload', ms: 1 })).toEqual([]);
});
