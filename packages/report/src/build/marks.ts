import { type Entry, nodeOfSubject } from '@moult/rolling-upgrade/internal';
import type { Mark } from '../model/timeline.js';

/** An injected fault, to be shown on the timeline. */
export interface Fault {
  /** Milliseconds since the epoch. */
  readonly at: number;
  readonly node: string | null;
  readonly says: string;
}

/** The timeline's marks in time order: interruptions and takeovers from the journal, and injected faults. */
export function marksOf(entries: readonly Entry[], faults: readonly Fault[]): readonly Mark[] {
  let runners = 0;
  const marks = entries.flatMap((entry): Mark[] => {
    // Count the processes that executed the run. The first one started it, so only later ones are marked as takeovers.
    if (entry.fact.kind === 'runner-attached') runners += 1;
    const mark = markOf(entry);
    return mark === null || (mark.kind === 'runner' && runners === 1) ? [] : [mark];
  });
  const injected = faults.map((fault): Mark => ({ kind: 'fault', ...fault }));
  return [...marks, ...injected].sort((a, b) => a.at - b.at);
}

const requestMarks = { paused: 'pause', resumed: 'resume', aborted: 'abort' } as const;

function markOf({ at, by, fact }: Entry): Mark | null {
  if (fact.kind === 'halted') {
    const { subject, step, because } = fact.halt;
    return { at, kind: 'halt', node: nodeOfSubject(subject), says: `halted at ${step}: ${because}` };
  }
  if (fact.kind === 'runner-attached') return { at, kind: 'runner', node: null, says: `${by} took over` };
  if (fact.kind === 'paused' || fact.kind === 'resumed' || fact.kind === 'aborted') {
    return { at, kind: requestMarks[fact.kind], node: null, says: `${fact.kind}: ${fact.because}` };
  }
  return null;
}
