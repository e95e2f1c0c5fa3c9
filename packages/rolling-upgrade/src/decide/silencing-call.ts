import { subjectOf } from '../journal/progress.js';
import { answerOf } from '../model/health.js';
import type { NodeSite } from './site.js';

/** The name of the last call before a node's stop, if its member has not answered since. Once the undo has begun, the journal says so. */
export function findSilencingCall({ plan, progress, observation, subject }: NodeSite): string | undefined {
  const { stage, steps } = subjectOf(progress, subject);
  // A member that was told to stop is silent for that reason.
  if (stage !== 'before') return undefined;
  const { 'before-stop': sent, 'undo-calls': undone } = steps;
  if (undone !== undefined && undone.kind !== 'started')
    return undone.effect?.kind === 'service-call' ? undone.effect.silencedBy : undefined;
  if (sent === undefined || sent.kind === 'started' || sent.effect?.kind !== 'service-call') return undefined;
  return answerOf(observation, subject, plan.settings.freshMs) === null ? sent.effect.name : undefined;
}

/** Says that a member has stopped answering after a call, and where that call is defined. A clause without its subject. Pure. */
export function describeSilencing({ rules }: NodeSite, call: string): string {
  const source = rules?.sources?.calls[call];
  return `stopped answering after the call "${call}"${source === undefined ? '' : ` (${source})`}`;
}
