import type { Observation } from '../model/observation.js';
import type { Release, StrategyName } from '../model/release.js';
import { deadlinesOf } from '../model/settings.js';
import type { StepName } from '../model/step-name.js';
import { spanText } from '../model/time-text.js';
import type { Intent } from './plan.js';
import type { Refusal } from './refusal.js';

const restart: readonly StepName[] = [
  'take-down',
  'snapshot-volume',
  'mount-volume',
  'start-service',
  'prove',
];
const move: readonly StepName[] = ['detach-volume', 'attach-volume', 'move-address'];

/** The steps from stopping a member until it has caught up. */
export const stepsWhileOut: Readonly<Record<StrategyName, readonly StepName[]>> = {
  swap: [...restart, ...move],
  replace: [...restart, ...move, 'launch', 'test-replacement'],
  'replace-root-volume': [...restart, 'snapshot-root', 'replace-root', 'test-replacement'],
};

/** Refuses to stop members that might be unable to catch up within the run's deadlines. A repair or a rollback is never blocked by it. */
export function catchUpWindowTooShort(request: {
  readonly intent: Intent;
  readonly release: Pick<Release, 'settings' | 'strategy'>;
  readonly observation: Observation;
}): readonly Refusal[] {
  const { intent, release, observation } = request;
  const { catchUp } = observation.service;
  if (catchUp === undefined || intent !== 'upgrade') return [];
  const deadlines = deadlinesOf(release.settings);
  const outMs = stepsWhileOut[release.strategy].reduce((sum, step) => sum + deadlines[step], 0);
  const { node, setting, windowMs, remedy } = catchUp;
  if (windowMs >= outMs) return [];
  const because = `the run's deadlines let a member be out for ${spanText(outMs)}, and it could not catch up then. ${remedy}, or lower deadlinesMs`;
  return [{ kind: 'unsafe-setting', setting: { node, setting, value: spanText(windowMs), because } }];
}
