import {
  describeDisk,
  describeProblems,
  listProblems,
  type Observation,
  type ObservedMember,
  scarceDisks,
} from '@moult/rolling-upgrade/internal';
import type { StatusFinding } from '../messages/status-finding.js';
import { leadershipOf } from '../messages/leadership.js';

/** The findings of `status --check` that one observation of the nodes shows. Pure. */
export function listMemberFindings(seen: Observation): readonly StatusFinding[] {
  const { unsafe, alerts = [] } = seen.service;
  return [
    ...judgeMembers(seen),
    ...judgeLeadership(seen),
    ...judgeData(seen),
    ...scarceDisks(seen).map((disk): StatusFinding => ({
      kind: `${disk.disk}-volume-filling`,
      severity: disk.state === 'full' ? 'critical' : 'warning',
      subject: disk.node,
      message: describeDisk(disk),
    })),
    ...alerts,
    ...unsafe.map(({ node, setting, value, because }): StatusFinding => ({
      kind: 'upgrades-refused',
      severity: 'warning',
      subject: node,
      message: `${node}: ${setting} = ${value}: ${because}.`,
    })),
  ];
}

/** Safety rule: if no running instance answers, the fault may be on this machine, so only the nodes without one are known to be down. */
function judgeMembers({ cloud, guests, service: { members } }: Observation): readonly StatusFinding[] {
  const isRunning = ({ node }: ObservedMember): boolean =>
    cloud.instances.some((one) => one.node === node && one.state === 'running');
  const down = members
    .filter((member) => member.answer.kind === 'silent' && !isRunning(member))
    .map(({ node }) => createMemberFinding(node, 'critical', 'it has no running instance'));
  const others = members.filter((member) => member.answer.kind === 'answered' || isRunning(member));
  const isReached =
    guests.some(({ answer }) => answer.kind === 'answered') ||
    others.some(({ answer }) => answer.kind === 'answered' || answer.heard !== undefined);
  if (isReached || others.length === 0) return [...down, ...others.flatMap(judgeMember)];
  const message = "No running instance answers. Check this machine's network and its SSH access.";
  return [...down, { kind: 'cluster-unreachable', severity: 'unknown', message }];
}

function judgeMember(member: ObservedMember): readonly StatusFinding[] {
  const { node, answer } = member;
  const problems = listProblems(member);
  // A member that rejects Moult's login, or whose answer Moult cannot read, may still serve clients.
  const isUnread = problems.every(({ kind }) => kind === 'access-denied' || kind === 'unfit-answer');
  if (problems.length > 0)
    return [createMemberFinding(node, isUnread ? 'unknown' : 'critical', describeProblems(problems))];
  const hasLostVote =
    answer.kind === 'answered' &&
    answer.leader !== undefined &&
    answer.isNonVoter !== true &&
    !answer.voters.includes(node);
  return hasLostVote ? [createMemberFinding(node, 'critical', 'it has no vote')] : [];
}

function createMemberFinding(
  node: string,
  severity: StatusFinding['severity'],
  cause: string,
): StatusFinding {
  return { kind: 'member-unhealthy', severity, subject: node, message: `${node} is not healthy: ${cause}.` };
}

function judgeLeadership({ service }: Observation): readonly StatusFinding[] {
  const needsLeader = service.members.some(
    ({ answer }) => answer.kind === 'answered' && answer.leader !== undefined,
  );
  if (!needsLeader || leadershipOf(service).leader !== null) return [];
  return [{ kind: 'no-leader', severity: 'critical', message: 'The members agree on no leader.' }];
}

function judgeData({ service: { data, dataRepairs = [] } }: Observation): readonly StatusFinding[] {
  return [
    ...(data?.findings ?? []).map(({ name, severity, node, message }): StatusFinding => ({
      kind: `data-${name}`,
      severity: severity === 'unavailable' ? 'critical' : severity,
      ...(node !== undefined && { subject: node }),
      message: node === undefined ? message : `${node}: ${message}`,
    })),
    ...dataRepairs.map(({ node, state, because }): StatusFinding => ({
      kind: 'data-repair-owed',
      severity: state === 'unknown' ? 'unknown' : 'warning',
      subject: node,
      message: state === 'unknown' ? because : `${node} owes a data repair (${state}): ${because}.`,
    })),
  ];
}
