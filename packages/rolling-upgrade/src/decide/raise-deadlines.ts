import { type Deadlines, deadlinesSchema } from '../model/settings.js';
import { stepNames } from '../model/step-name.js';
import { spanText } from '../model/time-text.js';
import { findShortWindow, listStepsWhileOut } from '../plan/catch-up.js';
import { describeRefusal } from '../plan/refusal.js';
import { deadlineOf } from './deadline.js';
import type { Situation } from './site.js';

/** Why these are not valid higher deadlines for a run, as a sentence; null if they are. */
export function findInvalidDeadline(
  run: Pick<Situation, 'plan' | 'progress'>,
  raised: Deadlines,
): string | null {
  for (const [name, ms] of Object.entries(raised)) {
    const step = stepNames.find((one) => one === name);
    if (step === undefined) return `There is no step "${name}". The steps are ${stepNames.join(', ')}.`;
    const current = deadlineOf(run, step);
    if (ms < current || !deadlinesSchema.safeParse({ [step]: ms }).success)
      return `The deadline of ${step} must be between its current ${spanText(current)} and 24 h, in whole milliseconds.`;
  }
  return null;
}

/** Why a member might be unable to catch up after the absence that higher deadlines allow, as a sentence; null if it can. */
export function findCatchUpRisk(
  { plan, progress, observation }: Situation,
  raised: Deadlines,
): string | null {
  const { settings } = plan;
  if (!listStepsWhileOut(plan).some((step) => step in raised)) return null;
  if (observation.service.members.every(({ answer }) => answer.kind === 'silent'))
    return 'No member answers, so it is unknown how long one may be down and still catch up.';
  const deadlinesMs = { ...settings.deadlinesMs, ...progress.deadlinesMs, ...raised };
  const release = { ...plan, settings: { ...settings, deadlinesMs } };
  const [refusal] = findShortWindow({ intent: 'upgrade', release, observation });
  return refusal === undefined ? null : describeRefusal(refusal);
}
