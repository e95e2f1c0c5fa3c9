import { closing, opening } from '../model/step-name.js';
import { hasPassed, type Progress, subjectOf } from './progress.js';

/** A service's settings by name. */
type Settings = Readonly<Record<string, string>>;

/**
 * The service's settings from before automatic member removal was disabled, which the run must restore at its end. If an aborted run left
 * removal disabled, these are the settings that run found. Null if nothing was changed.
 */
export function guardFound(progress: Progress): Settings | null {
  const { steps, first } = subjectOf(progress, opening);
  const state = steps['set-guard'];
  const effect = state === undefined || state.kind === 'started' ? null : state.effect;
  // If the step was repeated, only its first attempt saw the original settings.
  const earliest = first['set-guard'] ?? effect;
  return earliest?.kind === 'set-guard' ? earliest.found : (progress.plan?.guardLeft ?? null);
}

/**
 * The settings that an aborted run leaves for the next plan to restore; null if there are none. Automatic member removal stays disabled
 * while a node is down, because the service would otherwise remove that member. It also stays disabled if restoring the settings failed.
 * Pure.
 */
export function guardLeft(progress: Progress): Settings | null {
  const { phase } = progress;
  const isAborted = phase.kind === 'finished' && phase.outcome === 'aborted';
  const isLeftOn = isAborted && (phase.left.length > 0 || !hasPassed(progress, closing, 'restore-guard'));
  return isLeftOn ? guardFound(progress) : null;
}
