import { answerOf, electing, isElecting, isHealthyVoter, leaderIndexOf } from '../../model/health.js';
import { asSet } from '../../model/index-of.js';
import type { MemberAnswer } from '../../model/observation.js';
import { holds, no, notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import { hasLeader, isDescribed, isUnproved } from '../../plan/traits.js';
import { unsafeFor } from '../../plan/unsafe-for.js';
import { versionNow } from '../data-site.js';
import { isRollingBack } from '../root-site.js';
import { excused, expectedMembers, type NodeSite } from '../site.js';
import { haltOnAlarm } from './active-alarm.js';
import { hasNoSentinel } from './replicas.js';
import { serviceCrash } from './service-crash.js';

/** Gate: every member lists exactly the expected voters, with none missing or duplicated. */
export function votersBack(here: NodeSite): Verdict {
  const on = 'voters-back';
  const expected = expectedMembers(here);
  const exempt = excused(here);
  const noun = hasLeader(here.plan.service) ? 'voters' : 'members';
  const lists = new Set(answers(here).map((answer) => answer.voters));
  for (const voters of lists) {
    const seen = new Set(voters);
    const missing = expected.filter(
      (name) => !seen.has(name) && (!exempt.has(name) || name === here.node.name),
    );
    const strange = voters.filter((name) => !asSet(expected).has(name));
    if (missing.length === 0 && strange.length === 0 && seen.size === voters.length) continue;
    const says = `a member lists ${String(voters.length)} ${noun}, ${String(expected.length)} expected`;
    return notYet(on, says, { voters, missing, strange });
  }
  return lists.size === 0
    ? notYet(on, 'no member answers')
    : holds(on, `${String(expected.length)} ${noun} on every list`);
}

/** Gate: every member is a healthy voter again, so the cluster has regained its fault tolerance. */
export function toleranceRestored(here: NodeSite): Verdict {
  const on = 'tolerance-restored';
  const { observation, plan, node } = here;
  const exempt = excused(here);
  const expected = expectedMembers(here);
  const out = expected.filter((name) => !isBack(here, name));
  const away = out.filter((name) => name === node.name || !exempt.has(name));
  const healthy = expected.length - out.length;
  if (away.length === 0) return holds(on, `${String(healthy)} of ${String(expected.length)} healthy`);
  const crashed = serviceCrash(here);
  if (crashed !== null) return crashed;
  // A member that is misconfigured by its image will not recover, so halt without waiting.
  const unfit = unsafeFor(plan, observation).find((one) => one.by === 'image' && away.includes(one.node));
  if (unfit !== undefined) return no(on, `${unfit.node}: ${unfit.because}`, { ...unfit });
  const alarmed = haltOnAlarm(on, here);
  if (alarmed !== null) return alarmed;
  if (isElecting(observation, plan.settings.freshMs)) return notYet(on, electing, { away });
  return notYet(on, `${away.join(', ')} not healthy yet`, { away });
}

/**
 * Whether a member has recovered. A cluster-wide alarm can make every member unhealthy, and no restart clears it. After a repair of such a
 * cluster, it is enough that the member votes and has a leader.
 */
function isBack({ observation, plan }: NodeSite, node: string): boolean {
  const { freshMs } = plan.settings;
  if (isHealthyVoter(observation, node, freshMs)) return true;
  if (plan.restart !== 'members' || !observation.service.unsafe.some(({ by }) => by !== 'image'))
    return false;
  const answer = answerOf(observation, node, freshMs);
  return answer !== null && answer.leader != null && answer.voters.includes(node);
}

/** Gate: the replaced member reports the planned version, or its previous version after a rollback of its root volume. */
export function versionRight(here: NodeSite): Verdict {
  if (here.plan.strategy === 'restart' || here.plan.strategy === 'group') return finalVersionRight(here);
  const version = own(here)?.version ?? 'unknown';
  const wanted = isRollingBack(here) ? (here.move.was?.version ?? version) : versionNow(here);
  // A cluster that is re-created or repaired with unconverted data runs the old version.
  if (here.plan.conversion === undefined && version === here.plan.convertsFrom)
    return holds('version-right', `it runs ${version}, on data that was not converted`);
  if (version === wanted) return holds('version-right', `it runs ${version}`);
  return notYet('version-right', `it reports ${version}, but the plan has ${wanted}`, { version, wanted });
}

/** A restarted member or a successor does not change its version later, so another one halts the run at once. */
function finalVersionRight(here: NodeSite): Verdict {
  const { plan, move } = here;
  const version = own(here)?.version;
  if (version === undefined) return notYet('version-right', 'it does not report its version yet');
  const isRestart = plan.strategy === 'restart';
  const isPlanned = !isRestart || plan.inPlace?.expectsVersion === true;
  const wanted = isPlanned ? plan.serviceVersion : (move.was?.version ?? version);
  const subject = isRestart ? 'it has returned with' : 'its successor runs';
  return version === wanted
    ? holds('version-right', `it runs ${version}`)
    : no('version-right', `${subject} version ${version} instead of ${wanted}`, {
        version,
        wanted,
      });
}

/** Gate: the replaced member's replication lag is at most `maxLag`. */
export function caughtUp(here: NodeSite): Verdict {
  if (!hasLeader(here.plan.service)) return nothingPending(here);
  if (own(here)?.waitsFor?.[0] !== undefined) return nothingPending(here);
  const mine = own(here)?.appliedIndex;
  if (mine === undefined) return notYet('caught-up', 'it does not answer');
  const { freshMs, maxLag } = here.plan.settings;
  const standard =
    leaderIndexOf(here.observation, freshMs) ??
    Math.max(...answers(here).map((answer) => answer.appliedIndex ?? Infinity));
  const lag = Math.max(0, standard - mine);
  const says = `${String(lag)} ${lag === 1 ? 'entry' : 'entries'} behind, ${String(maxLag)} allowed`;
  return lag <= maxLag ? holds('caught-up', says) : notYet('caught-up', says, { lag, maxLag });
}

/** Gate: the driver reports no pending writes for the member. */
function nothingPending(here: NodeSite): Verdict {
  const waitsFor = own(here)?.waitsFor ?? ['it does not report whether it has caught up'];
  if (waitsFor.length > 0) return notYet('caught-up', waitsFor.join('; '));
  return holds(
    'caught-up',
    isDescribed(here.plan.service)
      ? 'no check of the description is pending'
      : 'no writes are pending for it',
  );
}

/** Gate: all members report the same leader and the same digest of the data. */
export function sameAnswer(here: NodeSite): Verdict {
  if (!hasLeader(here.plan.service)) return notApplicable('same-answer');
  const all = answers(here);
  const leaders = [...new Set(all.map((answer) => answer.leader ?? 'none'))];
  const digests = [...new Set(all.map((answer, at) => answer.digest ?? `unreported ${String(at)}`))];
  const hasDigest = !isUnproved(here.plan.service, 'digest');
  const same = leaders.length === 1 && leaders[0] !== 'none' && (!hasDigest || digests.length === 1);
  if (same)
    return holds(
      'same-answer',
      `${leaders[0] ?? ''} leads, ${hasDigest ? 'one digest' : 'digest not checked'}`,
    );
  return notYet('same-answer', 'the members do not agree', { leaders, digests });
}

/** Gate: the marker key that was written before the replacement can be read on the replaced member. */
export function sentinelReadable(here: NodeSite): Verdict {
  const on = 'sentinel-readable';
  if (here.plan.forms === 'yes') return holds(on, 'without a quorum, no sentinel was written');
  if (here.plan.moves.length === 0) return holds(on, 'no node was replaced, so no sentinel was written');
  if (hasNoSentinel(here) || isUnproved(here.plan.service, 'sentinel'))
    return holds(
      on,
      isDescribed(here.plan.service) ? 'the marker is not checked' : 'no sentinel was written',
    );
  const { sentinel = 'unread', sentinelOf = here.plan.hash } = own(here) ?? {};
  if (sentinelOf !== here.plan.hash) return notYet(on, 'its sentinel was written by an earlier run');
  if (sentinel === 'readable') return holds(on, 'the sentinel was read back');
  return notYet(on, `the sentinel ${sentinel === 'missing' ? 'is missing' : 'has not been read back yet'}`);
}

function own(here: NodeSite): MemberAnswer | null {
  return answerOf(here.observation, here.node.name, here.plan.settings.freshMs);
}

function answers(here: NodeSite): readonly MemberAnswer[] {
  const exempt = excused(here);
  const names = expectedMembers(here).filter((name) => name === here.node.name || !exempt.has(name));
  return names
    .map((name) => answerOf(here.observation, name, here.plan.settings.freshMs))
    .filter((answer) => answer !== null);
}
