import { subjectOf } from '../../journal/progress.js';
import { no, notYet, type Verdict } from '../../journal/verdict.js';
import { guestOf, type NodeSite } from '../site.js';

/**
 * For this long after a halted run is resumed (ms), a crash does not halt it again. A start attempt that began before the operator's fix
 * may still fail, and systemd's restart count includes the earlier failures. An attempt that fails even later needs another `resume`.
 */
export const afterResumeMs = 60_000;

/**
 * The verdict on a service that is down after a crash, with its first error; null if it has not crashed. A failure is final only
 * after the run has started the service or seen it run: before that, it may have lacked its data or configuration. The members of a
 * new cluster may restart until their peers exist.
 */
export function serviceCrash(here: NodeSite): Verdict | null {
  const { plan, progress, subject, replacement, move } = here;
  const crash = guestOf(here, replacement ?? move.from)?.crash;
  if (crash === undefined) return null;
  const start = subjectOf(progress, subject).steps['start-service'];
  const isFinal = (start?.kind === 'acted' || start?.kind === 'passed') && !mayPrecedeFix(here, start.at);
  return crash.kind === 'failed' && isFinal && plan.forms === 'no'
    ? no('service-runs', `the service keeps failing: ${crash.log}`)
    : notYet('service-runs', `the service has exited: ${crash.log}`);
}

/** Whether a crash may be from before the operator's fix. It cannot be if the run had halted for another cause, and started the service later. */
function mayPrecedeFix({ progress, observation }: NodeSite, startedAt: number): boolean {
  const { fixedAt = -Infinity, curedAt } = progress;
  return observation.at - fixedAt < afterResumeMs && (curedAt === fixedAt || startedAt <= fixedAt);
}
