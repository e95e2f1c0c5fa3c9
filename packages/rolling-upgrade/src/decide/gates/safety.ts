import { leaderOf } from '../../model/health.js';
import { describeNoGuard, hasLeader, isDescribed, isUnproved } from '../../plan/traits.js';
import { unsafeFor } from '../../plan/unsafe-for.js';
import { spanText } from '../../model/time-text.js';
import { subjectOf } from '../../journal/progress.js';
import { holds, no, notApplicable, notYet, reopen, type Verdict } from '../../journal/verdict.js';
import { type NodeSite, type Situation, unfinished } from '../site.js';
import { hasNoSentinel } from './replicas.js';

/** Gate: no setting of the service makes a rolling upgrade unsafe. */
export function settingsSafe({ observation, plan }: Situation): Verdict {
  const [worst] = unsafeFor(plan, observation);
  if (worst === undefined)
    return holds(
      'settings-safe',
      isDescribed(plan.service) ? 'no requirement of the description is violated' : 'no unsafe setting',
    );
  return no('settings-safe', `${worst.node}: ${worst.setting} = ${worst.value}: ${worst.because}`, {
    ...worst,
  });
}

/** Gate: the cloud credentials stay valid for longer than the longest step, so that they cannot expire in the middle of one. */
export function credentialsLast({ observation, plan }: Situation): Verdict {
  const on = 'credentials-last';
  const { credentialsEnd } = observation.cloud;
  if (credentialsEnd === 'never') return holds(on, 'no expiry is known');
  const leftMs = credentialsEnd - observation.at;
  const neededMs = Math.max(...Object.values(plan.settings.deadlinesMs));
  // Round to minutes, because a message that changes with every observation would be printed every time.
  const left = spanText(Math.max(0, Math.floor(leftMs / 60_000)) * 60_000);
  const says = `${left} left, ${spanText(neededMs)} needed`;
  return leftMs >= neededMs ? holds(on, says) : notYet(on, says, { leftMs, neededMs });
}

/** Gate: the service will not remove an absent member, because automatic removal is disabled (the guard is on) or the service has none. */
export function guardOn({ observation, plan }: Situation): Verdict {
  const on = 'guard-on';
  const { kind } = observation.service.guard;
  if (plan.forms === 'yes') return holds(on, 'no cluster exists yet');
  if (kind === 'not-needed') return holds(on, describeNoGuard(plan.service));
  if (kind === 'on') return holds(on, 'the guard is on');
  if (kind === 'unread') return notYet(on, 'the guard could not be read');
  return reopen(on, 'set-guard', 'the guard was switched off');
}

/**
 * Gate: the journal records that the service's own snapshot was saved and verified for this node. For a service without snapshots of its
 * own, it must record the write of the marker key that is read back after the replacement.
 */
export function snapshotInspected(here: NodeSite): Verdict {
  const on = 'snapshot-inspected';
  if (hasNoSentinel(here)) return holds(on, 'it was not healthy or is rebuilt, so no sentinel is written');
  const { plan, progress, subject } = here;
  const saved = subjectOf(progress, subject).steps['save-snapshot'];
  const result = saved === undefined || saved.kind === 'started' ? {} : saved.result;
  if (result['inspected'] === 'yes')
    return holds(on, `saved and inspected at index ${String(result['index'] ?? '?')}`);
  if (plan.service.snapshot === 'volume' && result['index'] !== undefined)
    return holds(on, `${markerText(here, String(result['index']))}; the volume snapshot is the backup`);
  if (result['inspected'] === undefined) return notYet(on, 'no snapshot was saved');
  return no(on, `the saved snapshot failed verification: ${String(result['inspected'])}`);
}

function markerText({ plan }: NodeSite, index: string): string {
  if (isUnproved(plan.service, 'sentinel')) return 'no sentinel is checked';
  return isDescribed(plan.service) ? 'the marker is written' : `the sentinel is written at ${index}`;
}

/**
 * Gate: the node is not the leader. This is checked right before each node is stopped, because leadership moves. If the service cannot
 * transfer leadership, the leader goes last and one election is accepted.
 */
export function notLeader(here: NodeSite): Verdict {
  const on = 'not-leader';
  if (!hasLeader(here.plan.service)) return notApplicable(on);
  const leader = leaderOf(here.observation, here.plan.settings.freshMs);
  if (leader === null) return notYet(on, 'the members do not agree on a leader');
  if (leader !== here.node.name) return holds(on, `${leader} leads`);
  if (here.plan.service.leadership === 'transfer') return reopen(on, 'hand-over', `${leader} leads again`);
  // The stop may already have been requested. Waiting would deadlock, because no other node may stop while this one counts as down.
  if (subjectOf(here.progress, here.node.name).stage === 'out')
    return holds(on, 'it became the leader after its shutdown was decided: one election is accepted', {
      accepted: 1,
    });
  const left = unfinished(here).filter((move) => move.node !== here.node.name).length;
  if (left === 0)
    return holds(on, 'it is the leader and is replaced last: one election is accepted', { accepted: 1 });
  return notYet(on, `it is the leader, and ${String(left)} other nodes can be replaced first`, { left });
}

/** Gate: another member is the leader, or the service cannot transfer leadership. */
export function leadershipElsewhere(here: NodeSite): Verdict {
  const on = 'leadership-elsewhere';
  if (!hasLeader(here.plan.service))
    return holds(
      on,
      isDescribed(here.plan.service) ? 'the description has no leader' : 'this service has no leader',
    );
  if (here.plan.service.leadership === 'election')
    return holds(
      on,
      isDescribed(here.plan.service)
        ? 'the description has no handOver'
        : 'this service cannot transfer leadership',
    );
  const leader = leaderOf(here.observation, here.plan.settings.freshMs);
  if (leader === null) return notYet(on, 'the members do not agree on a leader');
  return leader === here.node.name ? notYet(on, `${leader} leads`) : holds(on, `${leader} leads`);
}
