import { subjectOf } from '../../journal/progress.js';
import { closing } from '../../model/step-name.js';
import { holds, no, notApplicable, notYet, type Verdict } from '../../journal/verdict.js';
import { isDown } from '../../model/down.js';
import { describeDowntime } from '../../model/downtime.js';
import { answerOf } from '../../model/health.js';
import { byNode } from '../../model/index-of.js';
import type { MemberAnswer } from '../../model/observation.js';
import type { Plan } from '../../plan/plan.js';
import { rootGuest } from '../root-site.js';
import { describeSilencing, findSilencingCall } from '../silencing-call.js';
import type { NodeSite, Situation } from '../site.js';

const hint = '; the check is skipped once its service is stopped';

/** Gate: the service's own checks allow this member to stop. Safety rule: a member that runs but does not answer is not stopped. */
export function safeToStop(here: NodeSite): Verdict {
  const on = 'safe-to-stop';
  const { plan, observation, subject } = here;
  if (plan.service.checksStop !== true) return notApplicable(on);
  // Safety rule: a crashing member may still hold data up between its crashes, so its peers' objection counts even while it is down.
  const objections = findPeerVerdict(here) ?? [];
  if (objections.length > 0)
    return notYet(on, `${subject} is not safe to stop: ${objections.join('; ')}${hint}`);
  if (isAlreadyDown(here)) return holds(on, 'the member is down already');
  const answer = answerOf(observation, subject, plan.settings.freshMs);
  if (answer === null) return notYet(on, describeSilence(here));
  const stopBlockers = listBlockers(plan, answer);
  return stopBlockers.length === 0
    ? holds(on, 'it is safe to stop')
    : notYet(on, `${subject} is not safe to stop: ${stopBlockers.join('; ')}${answer.healthy ? '' : hint}`);
}

/** A reboot helps neither a member that its own call has silenced, nor one whose data is about to be discarded. */
function describeSilence(here: NodeSite): string {
  const { subject, move } = here;
  const call = findSilencingCall(here);
  if (call !== undefined)
    return `${subject} ${describeSilencing(here, call)}, so it is unknown whether it may stop`;
  const unknown = `${subject} does not answer, so it is unknown whether it may stop${hint}`;
  return move.rebuild === true ? unknown : `${unknown}. Reboot its instance if that hangs`;
}

/** Safety rule: data becomes unavailable only if the plan accepts it by name. */
function listBlockers(
  { acceptedDowntime = [] }: Plan,
  { stopBlockers = ['it has not been checked yet'], downtime = [] }: MemberAnswer,
): readonly string[] {
  const open = downtime.filter(({ name }) => !acceptedDowntime.includes(name));
  if (open.length === 0) return stopBlockers;
  const remedy = 'add copies, or abort and start again with --accept-downtime';
  return [...stopBlockers, `${describeDowntime(open)} would be unavailable: ${remedy}`];
}

/** Gate: no abort has undone calls of this run. Resuming revokes an abort that has halted, but not its effects. */
export function callsInEffect({ progress }: Situation): Verdict {
  return 'undo-calls' in subjectOf(progress, closing).steps
    ? no('calls-sent', 'an abort has begun to undo the calls of this run: abort again, and start a new run')
    : notApplicable('calls-sent');
}

/** The reasons why a member that keeps crashing must not stop, according to a healthy one. Undefined if none has checked that. */
function findPeerVerdict({ plan, observation, subject }: NodeSite): readonly string[] | undefined {
  const member = byNode(observation.service.members).get(subject);
  if (member?.answer.kind !== 'silent' || observation.at - member.at > plan.settings.freshMs)
    return undefined;
  return member.answer.stopBlockers;
}

/** Whether the instance, EC2 or the other members show that a member is down. Safety rule: an SSH timeout does not. */
export function isAlreadyDown(here: NodeSite): boolean {
  if (isOutsideCluster(here) || findPeerVerdict(here)?.length === 0) return true;
  if (answerOf(here.observation, here.subject, here.plan.settings.freshMs) !== null) return false;
  if (here.plan.strategy !== 'replace-root-volume')
    return isDown(here.observation, here.subject, here.replacement);
  const guest = rootGuest(here);
  if (guest === null) return here.move.place === 'unhealthy' && isInstanceOff(here);
  return guest.service === 'stopped' || guest.crash !== undefined;
}

function isInstanceOff({ observation, move }: NodeSite): boolean {
  return observation.cloud.instances.some(
    ({ id, state }) => id === move.from && (state === 'stopped' || state === 'terminated'),
  );
}

/** Whether a member that was unhealthy in the plan, or told to stop, serves no client: all others are healthy, and report it as down. */
function isOutsideCluster({ plan, progress, observation, move }: NodeSite): boolean {
  const others = plan.nodes
    .filter(({ name }) => name !== move.node)
    .map(({ name }) => answerOf(observation, name, plan.settings.freshMs));
  return (
    (move.place === 'unhealthy' || subjectOf(progress, move.node).stage === 'out') &&
    others.length > 0 &&
    others.every((one) => one?.healthy === true && one.sees?.includes(move.node) === false)
  );
}
