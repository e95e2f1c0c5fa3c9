import type { Observation } from '../model/observation.js';
import type { Release, StrategyName } from '../model/release.js';
import { deadlinesOf } from '../model/settings.js';
import type { StateAtRisk } from '../model/state-at-risk.js';
import type { StepName } from '../model/step-name.js';
import { spanText } from '../model/time-text.js';
import type { Intent } from './plan.js';
import { describeRefusal, type Refusal } from './refusal.js';

const restart: readonly StepName[] = [
  'take-down',
  'snapshot-volume',
  'mount-volume',
  'start-service',
  'prove',
];
const move: readonly StepName[] = ['detach-volume', 'attach-volume', 'move-address'];

/** The steps from stopping a member until it has caught up. */
export function listStepsWhileOut({
  strategy,
  inPlace = {},
}: Pick<Release, 'inPlace' | 'strategy'>): readonly StepName[] {
  const script: readonly StepName[] = inPlace.script === undefined ? [] : ['snapshot-volume', 'run-script'];
  const reboot: readonly StepName[] = inPlace.reboot === true ? ['reboot'] : [];
  const steps: Readonly<Record<StrategyName, readonly StepName[]>> = {
    swap: [...restart, ...move],
    replace: [...restart, ...move, 'launch', 'test-replacement'],
    'replace-root-volume': [...restart, 'snapshot-root', 'replace-root', 'test-replacement'],
    restart: ['take-down', ...script, ...reboot, 'start-service', 'prove'],
    group: [],
  };
  return steps[strategy];
}

interface Request {
  readonly intent: Intent;
  readonly release: Pick<Release, 'inPlace' | 'settings' | 'strategy'>;
  readonly observation: Observation;
}

/** Refuses to stop members that might be unable to catch up within the run's deadlines. A repair or a rollback is never blocked by it. */
export function catchUpWindowTooShort(request: Request): readonly Refusal[] {
  return request.observation.service.catchUp?.warnsOnly === true ? [] : findShortWindow(request);
}

/** The warning about a short window that does not block the plan. */
export function catchUpCautions(request: Request): readonly string[] {
  return request.observation.service.catchUp?.warnsOnly === true
    ? findShortWindow(request).map(describeRefusal)
    : [];
}

/** Compares an upgrade's deadlines with the time for which a member can be down and still catch up. */
export function findShortWindow(request: Request): readonly Refusal[] {
  const { intent, release, observation } = request;
  const { catchUp } = observation.service;
  if (catchUp === undefined || (intent !== 'upgrade' && intent !== 'restart')) return [];
  const outMs = sumDeadlinesWhileOut(release);
  const { node, setting, windowMs, remedy } = catchUp;
  if (windowMs >= outMs) return [];
  const because = `the run's deadlines let a member be out for ${spanText(outMs)}, and it could not catch up then. ${remedy}, or lower deadlinesMs`;
  return [{ kind: 'unsafe-setting', setting: { node, setting, value: spanText(windowMs), because } }];
}

/** The data whose deleted records could return, because the deadlines of a run let a member be out for longer than its limit. Pure. */
export function listOutlasted({ release, observation }: Omit<Request, 'intent'>): readonly StateAtRisk[] {
  const outMs = sumDeadlinesWhileOut(release);
  return (observation.service.absenceLimits ?? [])
    .filter(({ limitMs }) => limitMs < outMs)
    .map(({ name, setting, limitMs }) => ({
      name,
      says: `Deleted data of ${name} could return: its ${setting} is ${spanText(limitMs)}, and a node may be out for ${spanText(outMs)}. Raise it for this change.`,
      lostBy: 'absence',
    }));
}

function sumDeadlinesWhileOut(release: Request['release']): number {
  const deadlines = deadlinesOf(release.settings);
  return listStepsWhileOut(release).reduce((sum, step) => sum + deadlines[step], 0);
}
