import { join } from 'node:path';
import {
  describeProblems,
  listProblems,
  type ObservedMember,
  type Observation,
  type Progress,
  warningsOf,
} from '@moult/rolling-upgrade/internal';
import { formatAgents, summariseAgents } from '../messages/agent-lines.js';
import { formatData } from '../messages/data-lines.js';
import { formatDataRepairs, summariseDataRepairs } from '../messages/data-repair-lines.js';
import { formatHeadline } from '../messages/leadership.js';
import { cautionLine } from '../messages/plan-lines.js';
import { renameRoles, type RoleNames } from '../messages/role-names.js';
import { formatNodeHints } from '../messages/ssh-command.js';
import { sayUnencryptedSnapshots } from '../rollout/local-snapshots.js';
import type { Described } from '../rollout/managed-cluster.js';
import { listMemberFindings } from '../rollout/member-findings.js';
import { adviseOnAdopted } from './adopted-advice.js';
import type { AdoptedSession } from './adopted-session.js';
import { describeExpiry, findUnreadCertificates } from './certificate-ends.js';
import { observeAdopted } from './observe-adopted.js';

/** Prints the health of every member of an adopted cluster. Returns its record and the members' answers. */
export async function describeMembers(session: AdoptedSession, progress: Progress): Promise<Described> {
  const { subjects } = progress;
  const { account, cluster } = session;
  const roles = session.opened.roleNames;
  await sayUnencryptedSnapshots(join(account.folder, cluster.name), account.say);
  const seen = await observeAdopted(session);
  const { members, cautions = [], data } = seen.service;
  for (const { node, answer } of members) {
    const instance = cluster.nodes.find(({ name }) => name === node)?.instance ?? '';
    account.say(
      `${node}  ${instance}  ${describeFailure(seen, instance, subjects[node]) ?? describeMember(node, answer, roles)}`,
    );
  }
  const leadership = formatHeadline(seen.service);
  if (leadership !== null) account.say(renameRoles(leadership, roles));
  const dataRepairs = summariseDataRepairs(seen, account.hints);
  const warnings = [...warningsOf(seen), ...cautions].map((caution) => cautionLine(caution));
  const agents = summariseAgents(seen.service);
  const versions = members.flatMap(({ answer }) => (answer.kind === 'answered' ? answer.version : []));
  for (const line of [
    ...formatData(seen.service),
    ...formatAgents(agents, versions),
    ...warnings,
    ...formatDataRepairs(dataRepairs),
  ])
    account.say(line);
  account.say(formatNodeHints(account.hints));
  const { shown, unread } = (await session.opened.certificates?.()) ?? { shown: [], unread: [] };
  const described: object = {
    cluster,
    members,
    ...(data && { data }),
    ...agents,
    ...dataRepairs,
    certificates: shown.map(({ node, port, ends }) =>
      describeExpiry(`${node}:${String(port)}`, ends, seen.at),
    ),
  };
  return {
    ...described,
    findings: [...listMemberFindings(seen), ...findUnreadCertificates(members, unread)],
    ...adviseOnAdopted(account.hints, progress, seen),
  };
}

function describeFailure(
  seen: Observation,
  instance: string,
  subject: Progress['subjects'][string] | undefined,
): string | null {
  return emptyStartOf(seen, instance, subject) ?? describeCrash(seen, instance);
}

function describeCrash({ guests }: Observation, instance: string): string | null {
  const guest = guests.find((one) => one.instance === instance)?.answer;
  if (guest?.kind !== 'answered' || guest.crash === undefined) return null;
  return `not healthy: the service has failed: ${guest.crash.log}`;
}

function describeMember(node: string, answer: ObservedMember['answer'], roles: RoleNames): string {
  if (answer.kind === 'silent')
    return answer.problems === undefined
      ? `unreachable: ${answer.because}`
      : `not healthy: ${describeProblems(answer.problems)}`;
  const role = answer.leader === node ? [roles?.leader ?? 'leader'] : [];
  const health = answer.healthy
    ? (role[0] ?? 'healthy')
    : [...role, `not healthy: ${describeProblems(listProblems({ node, answer }))}`];
  return [answer.version, answer.role?.name ?? [], health].flat().join(', ');
}

/**
 * Returns the status text for a member that started without its data during a run, and so is unhealthy whatever it reports. Null for any
 * other member.
 */
function emptyStartOf(
  { guests }: Observation,
  instance: string,
  subject: Progress['subjects'][string] | undefined,
): string | null {
  const guest = guests.find((one) => one.instance === instance)?.answer;
  // Files that show that the member started without its data count only on a new root volume, because the old one may hold such files from
  // long before the run.
  if (guest?.kind !== 'answered' || subject?.stage !== 'out') return null;
  if (subject.root === undefined || guest.root === subject.root.old) return null;
  return guest.emptyStart === undefined ? null : `not healthy: ${guest.emptyStart}`;
}
