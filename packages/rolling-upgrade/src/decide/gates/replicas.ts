import { subjectOf } from '../../journal/progress.js';
import { holds, no, notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import { describeTally, isShort, seenUp, toRebuildGroup, weakestGroup } from '../../model/groups.js';
import { answerOf } from '../../model/health.js';
import { asSet } from '../../model/index-of.js';
import { hasLeader, isDescribed } from '../../plan/traits.js';
import { excused, expectedMembers, guestOf, type NodeSite, nodeSite, waveOf } from '../site.js';
import { replacementReady } from './replacement.js';

/**
 * Gate: every replica group of this node keeps enough members without it. Nodes that the run has told to stop are not counted, even if they
 * still look healthy.
 */
export function groupsWithoutNode(here: NodeSite): Verdict {
  const on = 'groups-without-node';
  const { observation, plan, progress, node } = here;
  const { groups } = observation.service;
  if (groups === undefined) return notYet(on, 'the replica groups could not be read');
  const staying = expectedMembers(here).filter((name) => subjectOf(progress, name).stage !== 'out');
  const up = seenUp(observation, staying, plan.settings.freshMs);
  const isLost = here.move.rebuild === true && here.move.down === true;
  const tally = weakestGroup(isLost ? groups.map(toRebuildGroup) : groups, node.name, (name) => up.has(name));
  const enough = isDescribed(plan.service)
    ? 'the other members are up'
    : 'every replica group keeps enough members';
  if (!isShort(tally)) return holds(on, enough);
  return notYet(on, describeTally(tally), { ...tally });
}

/**
 * Gate: every member sees every other member as up. Members that are exempt from health gates are ignored, except for this node after its
 * replacement.
 */
export function seenByAll(here: NodeSite, { isBack }: { readonly isBack: boolean }): Verdict {
  const on = 'seen-by-all';
  const { observation, plan, node } = here;
  if (hasLeader(plan.service)) return notApplicable(on);
  const exempt = excused(here);
  const names = expectedMembers(here).filter((name) => (name === node.name ? isBack : !exempt.has(name)));
  const checked = new Set<readonly string[]>();
  for (const name of names) {
    const answer = answerOf(observation, name, plan.settings.freshMs);
    // Skip unreachable members here, because the separate health conditions already report them.
    if (answer === null) continue;
    const { sees = [] } = answer;
    const down = checked.has(sees) ? [] : names.filter((other) => !asSet(sees).has(other));
    if (down.length > 0)
      return notYet(on, `${name} still sees ${down.join(', ')} as down`, { by: name, down });
    checked.add(sees);
  }
  return holds(on, 'every member sees the others up');
}

/** Gate: no cluster-wide operation is in progress that stopping a node, or changing its version, would disturb. */
export function clusterSettled({ observation }: NodeSite): Verdict {
  const on = 'cluster-settled';
  const { waitsFor } = observation.service;
  if (waitsFor === undefined) return notApplicable(on);
  return waitsFor.length === 0 ? holds(on, 'the cluster is settled') : notYet(on, waitsFor.join('; '));
}

/**
 * Gate: a healthy replica has drained before an upgrade moves its data. A rollback or repair does not require this, because it may be the
 * remedy for a hung service.
 */
export function drained(here: NodeSite): Verdict {
  const { plan, move } = here;
  const mayChangeVersion = plan.intent === 'upgrade' || plan.inPlace?.script !== undefined;
  if (hasLeader(plan.service) || !mayChangeVersion || move.place !== 'replica')
    return notApplicable('drained');
  const guest = guestOf(here, move.from);
  // An unreachable instance is stopped without a drain. Continue anyway: its commit log will be replayed, and halting would only keep the
  // node down.
  if (guest === null)
    return holds('drained', 'the old instance does not answer, so it is unknown whether it drained');
  if (guest.killed !== true) return holds('drained', 'systemd did not have to kill the service');
  return no(
    'drained',
    'systemd killed the service before it had drained: abort to start it again, or, to continue without the drain, run `sudo systemctl reset-failed` on its instance and resume',
  );
}

/**
 * Gate: the new instances of all nodes that are replaced together have passed their self-test, so that a bad one halts the run before any
 * of those nodes is down.
 */
export function waveReady(here: NodeSite): Verdict {
  const { plan, progress, move } = here;
  const on = 'wave-ready';
  if (move.wave === undefined) return notApplicable(on);
  const waiting = waveOf(plan.moves, move)
    .filter((one) => one !== move && subjectOf(progress, one.node).stage === 'before')
    .filter((one) => replacementReady(nodeSite(here, one)).kind !== 'holds')
    .map(({ node }) => node);
  if (waiting.length === 0) return holds(on, 'every replacement of the wave has passed its test');
  return notYet(on, `the replacement of ${waiting.join(', ')} is not ready`, { waiting });
}

/**
 * Whether the marker key, which verifies that data survives a replacement, is skipped for this node. A leaderless service writes it through
 * the node itself, so an unhealthy node gets none, and a rebuilt one would lose it.
 */
export function hasNoSentinel({ plan, move }: NodeSite): boolean {
  return !hasLeader(plan.service) && (move.place !== 'replica' || move.rebuild === true);
}
