import { subjectOf } from '../journal/progress.js';
import { nodesOut, type Situation } from './site.js';

/**
 * The first polling interval while a node is down (ms). It adds little delay, because one observation of the cluster takes several times as
 * long.
 */
const firstMs = 100;

/**
 * During a volume detach, the first `pauses` polling intervals are capped at `mostMs`, because nothing can progress until the detach is
 * noticed. Later steps need no cap: the instance performs them by itself.
 */
const detaching = { pauses: 30, mostMs: 200 };

/**
 * The delay (ms) before the next observation, after `pauses` observations without progress. While a node is down, polling starts fast,
 * because the awaited change has usually happened already. It backs off to `pollMs` so that slow operations do not flood the API.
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
