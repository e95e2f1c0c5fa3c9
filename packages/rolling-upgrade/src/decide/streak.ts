import { maxAgeMs } from '../model/max-age.js';
import type { Situation } from './site.js';
import type { Move, Plan } from '../plan/plan.js';
import { spanText } from '../model/time-text.js';
import type { Streak } from './decision.js';

/**
 * Updates a count of consecutive successful observations. A failure resets it, and no observation is counted twice. A gap of more than two
 * observations also resets it, because a suspended runner cannot know what happened meanwhile.
 */
export function advanceStreak(
  streak: Streak | undefined,
  passed: boolean,
  { observation, plan: { settings } }: Pick<Situation, 'observation' | 'plan'>,
): Streak | null {
  if (!passed) return null;
  const { at } = observation;
  const gapMs = 2 * Math.max(maxAgeMs(settings, observation), settings.pollMs);
  if (streak === undefined || streak.passes === 0 || at - streak.last > gapMs)
    return { passes: 1, since: at, last: at };
  return at === streak.last ? streak : { ...streak, passes: streak.passes + 1, last: at };
}

/** Like {@link advanceStreak}, but counts how often a bake time that had begun has restarted. `failures` say why an observation has failed. */
export function advanceBake(
  before: Streak | undefined,
  failures: readonly string[],
  situation: Pick<Situation, 'observation' | 'plan'>,
): Streak | null {
  const after = advanceStreak(before, failures.length === 0, situation);
  if (before === undefined) return after;
  const streak = after ?? { ...before, passes: 0 };
  if (before.passes === 0 || after?.since === before.since)
    return { ...streak, ...(before.restarts && { restarts: before.restarts }) };
  const gap = `${spanText(situation.observation.at - before.last)} passed between two observations`;
  const because = after === null ? failures.join('; ') : gap;
  return { ...streak, restarts: { count: (before.restarts?.count ?? 0) + 1, because } };
}

/**
 * Whether a node has passed enough consecutive observations over its whole bake time, which is longer for the canary. A new cluster has no
 * data to lose and no image to roll back to, so it needs no bake time.
 */
export function isSteady({ settings, forms }: Plan, move: Move | null, streak: Streak | null): boolean {
  if (streak === null) return false;
  const bakeMs = move?.canary === true ? settings.canaryBakeMs : settings.bakeMs;
  const isLong = forms === 'yes' || streak.last - streak.since >= bakeMs;
  return streak.passes >= settings.passes && isLong;
}
