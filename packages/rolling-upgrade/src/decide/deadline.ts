import type { Progress, StepState } from '../journal/progress.js';
import { deadlinesOf, defaultSettings } from '../model/settings.js';
import type { StepName } from '../model/step-name.js';
import { hasLeader } from '../plan/traits.js';
import type { Situation } from './site.js';

/** A process that resumes a run after a step's deadline has expired gets this long (ms) to connect and observe before the run halts. */
const graceMs = 60_000;

/** These steps can take hours and advance only while Moult is running, so their deadline restarts whenever a run is resumed. */
const drivenSteps: ReadonlySet<StepName> = new Set<StepName>([
  'check-data',
  'convert-data',
  'copy-data',
  'restore-data',
  'finish-resize',
]);

/** The steps whose call may wait for a download: of a snapshot, or of the log that the next leader lacks. */
const downloadingSteps: ReadonlySet<StepName> = new Set<StepName>(['save-snapshot', 'hand-over']);

/** Progress extends a step by at most this long (ms), in case a measure keeps rising although the work never ends. */
const maxExtensionMs = 86_400_000;

const defaultsMs = deadlinesOf(defaultSettings);

/** A step's deadline (ms): the plan's, unless an operator has raised it. */
export function deadlineOf({ plan, progress }: Pick<Situation, 'plan' | 'progress'>, step: StepName): number {
  // Without a leader, the replicas may have to be repaired before a member is added, which reads all data.
  const like = step === 'add-member' && !hasLeader(plan.service) ? 'finish-resize' : step;
  const { deadlinesMs } = plan.settings;
  return progress.deadlinesMs?.[step] ?? deadlinesMs[step] ?? deadlinesMs[like] ?? defaultsMs[like];
}

/**
 * Whether a step's deadline has expired. It runs from the step's recorded start, its call, the last `resume` or the last progress of its
 * download or of a member's work, whichever is latest.
 */
export function isOverdue(
  { plan, progress, observation, downloadedAt = 0, work }: Situation,
  step: StepName,
  state: StepState,
): boolean {
  const { settings } = plan;
  const deadlineMs = deadlineOf({ plan, progress }, step) + callTimeoutMs(plan, state);
  const movedAt = Math.max(progress.resumedAt ?? 0, downloadingSteps.has(step) ? downloadedAt : 0);
  const since = Math.max(state.at, calledAt(state, progress), movedAt, findTurnStart(progress, step));
  const waitedMs = observation.at - Math.max(since, Math.min(work?.advancedAt ?? 0, since + maxExtensionMs));
  // The bake time restarts when a run is resumed, so the health check step (`prove`) needs that much longer.
  const neededMs = graceMs + (step === 'prove' ? settings.canaryBakeMs : 0);
  const leastMs = drivenSteps.has(step) ? deadlineMs : Math.min(deadlineMs, neededMs);
  return waitedMs > deadlineMs && observation.at - progress.attachedAt > leastMs;
}

/**
 * An instance that is launched ahead may have to wait until an old one frees the quota. So the deadlines of its steps run from the last
 * retirement at the earliest. 0 for other steps.
 */
function findTurnStart({ subjects }: Progress, step: StepName): number {
  if (step !== 'launch' && step !== 'test-replacement') return 0;
  return Math.max(0, ...Object.values(subjects).map(({ steps }) => steps['retire-old']?.at ?? 0));
}

/** The own timeout of the service's call that the step is sending; 0 if it sends none. */
function callTimeoutMs({ service }: Situation['plan'], state: StepState): number {
  const name = state.kind === 'intended' && state.effect.kind === 'service-call' ? state.effect.name : null;
  return service.calls?.find((call) => call.name === name)?.timeoutMs ?? 0;
}

/**
 * The time at which the step's call returned, or at which the current process took over the run if it has to retry the call. 0 if the step
 * has made no call.
 */
function calledAt(state: StepState, { attachedAt }: Progress): number {
  if (state.kind === 'intended') return Math.max(state.answeredAt ?? 0, attachedAt);
  return state.kind === 'acted' ? (state.answeredAt ?? 0) : 0;
}
