import { subjectOf } from '../journal/progress.js';
import { nodesOut, type Situation } from './site.js';

/** The first pause while a node is out, milliseconds; a look itself takes several times that. */
const firstMs = 100;

/**
 * A detach takes seconds, and nothing goes on until it is seen; what follows the attach, the machine does by itself. So this many pauses
 * are no longer than this, in milliseconds.
 */
const detaching = { pauses: 30, mostMs: 200 };

/**
 * How long to wait before the next look, after so many pauses in which nothing happened. While a node is out every
 * moment of it counts, and most of what is waited for has happened already and only has to be seen: then the first looks
 * follow each other closely. They soon come no more often than others, so that no API is flooded by what takes long.
 */
export function pauseMs(situation: Situation, pauses: number): number {
  const { pollMs } = situation.plan.settings;
  const out = nodesOut(situation);
  if (out.length === 0) return pollMs;
  const growing = Math.min(pollMs, firstMs * 2 ** pauses);
  const isDetaching = out.some((node) => {
    const { 'detach-volume': detach, 'attach-volume': attach } = subjectOf(situation.progress, node).steps;
    // An accepted attach proves that the detach is complete.
    return detach !== undefined && detach.kind !== 'passed' && attach?.kind !== 'acted';
  });
  return isDetaching && pauses < detaching.pauses ? Math.min(growing, detaching.mostMs) : growing;
}
