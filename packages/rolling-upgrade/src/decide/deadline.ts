import type { Progress, StepState } from '../journal/progress.js';
import { deadlinesOf } from '../model/settings.js';
import type { StepName } from '../model/step-name.js';
import type { Situation } from './site.js';

/** A runner that finds a deadline expired gets this long (ms) to connect and observe. */
const graceMs = 60_000;

/** These steps take hours and advance only while a runner drives them, so each runner gets the whole deadline. */
const drivenSteps: ReadonlySet<StepName> = new Set<StepName>([
  'check-data',
  'convert-data',
  'copy-data',
  'restore-data',
]);

/** Whether a step's deadline has expired. It runs from the step's recorded start, its call or the last `resume`, whichever is latest. */
export function isOverdue(
  { plan, progress, observation }: Situation,
  step: StepName,
  state: StepState,
): boolean {
  const { settings } = plan;
  const deadlineMs = deadlinesOf(settings)[step];
  const waitedMs = observation.at - Math.max(state.at, calledAt(state, progress), progress.resumedAt ?? 0);
  // The bake time starts again with each runner.
  const neededMs = graceMs + (step === 'prove' ? settings.canaryBakeMs : 0);
  const leastMs = drivenSteps.has(step) ? deadlineMs : Math.min(deadlineMs, neededMs);
  return waitedMs > deadlineMs && observation.at - progress.attachedAt > leastMs;
}

/** When the step's call returned. If it has not, when the runner that retries it took over the run. 0 if the step makes no call. */
function calledAt(state: StepState, { attachedAt }: Progress): number {
  if (state.kind === 'intended') return Math.max(state.answeredAt ?? 0, attachedAt);
  return state.kind === 'acted' ? (state.answeredAt ?? 0) : 0;
}
