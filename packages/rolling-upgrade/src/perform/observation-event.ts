import { findAbortWait } from '../decide/abort-wait.js';
import type { Situation } from '../decide/site.js';
import type { RunEvent } from './events.js';

/** Builds the event for an observation, with the operator's requests that the run is following. */
export function buildObservationEvent(situation: Situation): RunEvent {
  const { plan, progress, observation } = situation;
  const { memberMs } = progress;
  const abort = findAbortWait(situation);
  return {
    kind: 'looked',
    at: observation.at,
    service: observation.service,
    ...(abort !== null && { abort }),
    ...(memberMs !== undefined && { raised: { memberMs, freshMs: plan.settings.freshMs } }),
  };
}
