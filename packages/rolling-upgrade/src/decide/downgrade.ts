import { hasPassed, subjectOf } from '../journal/progress.js';
import { answerOf } from '../model/health.js';
import { rootGuest } from './root-site.js';
import type { NodeSite } from './site.js';

/**
 * Why the service's rules forbid rolling this node back to its old root volume. Null if they allow it, or if no other version has used the
 * data.
 */
export function downgradeRefusal(here: NodeSite): string | null {
  const { plan, observation, move, rules } = here;
  const to = move.was?.version;
  const from = versionThatWrote(here);
  if (to === undefined || from === null || from === to) return null;
  const isMixed = plan.nodes.some(
    ({ name }) => answerOf(observation, name, plan.settings.freshMs)?.version === to,
  );
  const { facts } = observation.service;
  const spread = isMixed ? 'mixed' : 'upgraded';
  const ruling = rules?.wayBack({ from, to, spread, ...(facts === undefined ? {} : { facts }) });
  if (ruling?.kind === 'allowed') return null;
  return `${to} may not read what ${from} has written: ${ruling?.because ?? 'no downgrade rules were given'}`;
}

/** The service version on the new root volume, if it may have written to the data. A member can serve and crash between two observations. */
function versionThatWrote(here: NodeSite): string | null {
  const { progress, subject, plan, observation } = here;
  const start = subjectOf(progress, subject).steps['start-service'];
  const served = start?.kind === 'passed' ? start.result['served'] : undefined;
  if (served !== undefined) return String(served);
  if (!mayHaveWritten(here)) return null;
  return answerOf(observation, subject, plan.settings.freshMs)?.version ?? plan.serviceVersion;
}

/** Whether the service on the new root volume may have written to the data. Without a report, it may once the data was seen mounted. */
function mayHaveWritten(here: NodeSite): boolean {
  const guest = rootGuest(here);
  if (guest === null || guest.volume.kind === 'unmounted')
    return hasPassed(here.progress, here.subject, 'mount-volume');
  return guest.dataWritten !== 'no';
}
