import type { StepState } from '../journal/progress.js';
import { deadlinesOf } from '../model/settings.js';
import type { StepName } from '../model/step-name.js';
import type { Situation } from './site.js';

/** A runner that finds a deadline expired gets this long (ms) to connect, repeat a call and observe its result. */
const graceMs = 60_000;

/** These steps take hours and advance only while a runner drives them, so each runner gets the whole deadline. */
const drivenSteps: ReadonlySet<StepName> = new Set<StepName>([
  'check-data',
  'convert-data',
  'copy-data',
  'restore-data',
]);

/** Whether a step's deadline has expired. It runs from the step's recorded start or the last `resume`; attaching does not restart it. */
export function isOverdue(
  { plan, progress, observation }: Situation,
  step: StepName,
  state: StepState,
): boolean {
  const { settings } = plan;
  const deadlineMs = deadlinesOf(settings)[step];
  const waitedMs = observation.at - Math.max(state.at, progress.resumedAt ?? 0);
  // The bake time starts again with each runner.
  const neededMs = graceMs + (step === 'prove' ? settings.canaryBakeMs : 0);
  const leastMs = drivenSteps.has(step) ? deadlineMs : Math.min(deadlineMs, neededMs);
  return waitedMs > deadlineMs && observation.at - progress.attachedAt > leastMs;
}
