import { type ClusterInstance, tagKeys, tagOf } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import {
  describeProblems,
  listProblems,
  type MemberProblem,
  type ObservedMember,
  type Observation,
  warningsOf,
} from '@moult/rolling-upgrade/internal';
import { formatHeadline, leadershipOf } from '../../messages/leadership.js';
import { hostOf } from '../../account/host-of.js';
import { type AgentStatus, formatAgents, summariseAgents } from '../../messages/agent-lines.js';
import { columnLines } from '../../messages/column-lines.js';
import { type DataStatus, formatData } from '../../messages/data-lines.js';
import { type DataRepairStatus, formatDataRepairs } from '../../messages/data-repair-lines.js';
import { renameRoles, type RoleNames } from '../../messages/role-names.js';
import { sshCommand } from '../../messages/ssh-command.js';
import type { Config } from '../../account/settings/config.js';
import type { Differences, RepairAdvice } from '../../rollout/managed-cluster.js';
import { listMemberFindings } from '../../rollout/member-findings.js';
import type { StatusFinding } from '../../messages/status-finding.js';
import type { SshRoute } from '../../account/ssh-route.js';
import { sayDetails } from '../../messages/say-details.js';
import type { AccountSession } from '../session/cluster-session.js';
import { requireProvisioning } from '../release/desired-deployment.js';

/** One row of the node table. */
interface NodeLine {
  readonly node: string;
  readonly zone: string;
  readonly instance: string;
  readonly image: string;
  /** The IP address for SSH. */
  readonly address: string;
  readonly serviceAddress: string;
  readonly volume: string;
  /** The service version that the member reports; null if it does not respond. */
  readonly version: string | null;
  readonly role:
    | 'leader'
    | 'voter'
    | 'unhealthy voter'
    | 'not a voter'
    | 'replica'
    | 'unhealthy replica'
    | 'learner'
    | 'refuses'
    | 'silent';
  /** The role as the table prints it, in the service's own terms, such as `primary`. */
  readonly roleName?: string;
  /** Why the member does not respond, if known. */
  readonly because?: string;
  /** Why the member is not healthy. Absent if it is. */
  readonly problems?: readonly MemberProblem[];
}

/** The cluster as it is now. */
export interface ClusterSummary extends AgentStatus, DataRepairStatus, DataStatus {
  readonly environment: string;
  readonly cluster: string;
  readonly release: string;
  readonly nodes: readonly NodeLine[];
  readonly leadership: string;
  /** Problems to fix before the next rollout, a sentence each. */
  readonly warnings?: readonly string[];
  /** The findings of `status --check` about the nodes. Absent if there are none. */
  readonly findings?: readonly StatusFinding[];
  /** Set if members require authentication. Absent if they do not, or if it is unknown. */
  readonly login?: 'asked';
  /** The SSH command for the first node, with the key in use. Absent if the node cannot be logged in to. */
  readonly connect?: string;
  /** Advice for repairing the cluster; present only while a node is out of service or a volume is full. */
  readonly repair?: RepairAdvice;
  /** Present only while the nodes differ, or one has a spare instance. */
  readonly differences?: Differences;
}

/** The inputs of a cluster summary: an observation, the instances and any warnings. */
interface Readings {
  readonly seen: Observation;
  readonly instances: readonly ClusterInstance[];
  readonly cautions: readonly string[];
  readonly roles?: RoleNames;
}

/** Summarises a cluster. The route and `config` determine the printed SSH command. Pure. */
export function summarise(
  description: ClusterDescription,
  { seen, instances, cautions, roles }: Readings,
  { reachedAt, login }: SshRoute,
  config: Config,
): ClusterSummary {
  const { environment, cluster } = description;
  const leadership = leadershipOf(seen.service);
  const dial = hostOf(reachedAt);
  const lines = description.nodes.map((node) =>
    nodeLine(node, { seen, instances, dial, leader: leadership.leader }),
  );
  const address = lines[0]?.address ?? '';
  const connect = address === '' ? null : sshCommand(address, login, config);
  const findings = listMemberFindings(seen);
  return {
    environment,
    cluster,
    release: releasesOf(instances) ?? description.release,
    leadership: renameRoles(formatHeadline(seen.service) ?? noLeadership(seen), roles),
    warnings: [...warningsOf(seen), ...unsafeOf(seen), ...(seen.service.cautions ?? []), ...cautions],
    nodes: lines.map((line) => ({ ...line, roleName: findOwnRole(line, seen) ?? describeRole(line, roles) })),
    ...(findings.length > 0 && { findings }),
    ...summariseAgents(seen.service),
    ...(seen.service.data && { data: seen.service.data }),
    ...(seen.service.facts?.['access control'] === 'on' ? { login: 'asked' } : {}),
    ...(connect === null ? {} : { connect }),
  };
}

/** The status text if no member reports a leader. It distinguishes unreachable members from missing credentials. */
function noLeadership({ service }: Observation): string {
  const isShutOut = service.members.some(
    ({ answer }) => answer.kind === 'silent' && answer.heard === 'no-rights',
  );
  if (isShutOut) return 'members answer, but refuse requests: a token or a login is missing or wrong';
  return service.members.some(({ answer }) => lacksQuorum(answer.problems))
    ? 'the running members have no quorum'
    : 'no member answers';
}

function lacksQuorum(problems: NodeLine['problems'] = []): boolean {
  return problems[0]?.kind === 'no-quorum';
}

/** Settings, alarms and learners that block a rollout. */
function unsafeOf({ service }: Observation): readonly string[] {
  return service.unsafe.map(
    ({ node, setting, value, because }) =>
      `${node}: ${setting} = ${value}: ${because}. Upgrades are refused until this is fixed.`,
  );
}

/** Names the releases that the running instances were launched with, which may differ from the last applied one. Null without instances. */
function releasesOf(instances: readonly ClusterInstance[]): string | null {
  const releases = new Set(instances.flatMap(({ tags }) => tagOf(tags, tagKeys.release) ?? []));
  return releases.size === 0 ? null : [...releases].sort().join(' and ');
}

function nodeLine(
  { name, zone, volumeId, serviceAddress }: ClusterDescription['nodes'][number],
  around: {
    readonly seen: Observation;
    readonly instances: readonly ClusterInstance[];
    readonly dial: ReturnType<typeof hostOf>;
    readonly leader: string | null;
  },
): NodeLine {
  const { seen, instances, dial, leader } = around;
  const attachment = seen.cloud.volumes.find(({ id }) => id === volumeId)?.attachment;
  const instance = instances.find(({ id }) => attachment?.kind === 'attached' && attachment.instance === id);
  const answer = seen.service.members.find(({ node }) => node === name)?.answer;
  const problems = answer === undefined ? [] : listProblems({ node: name, answer });
  return {
    node: name,
    zone,
    serviceAddress,
    volume: volumeId,
    ...(instance === undefined
      ? { instance: 'none', image: '', address: '' }
      : { instance: instance.id, image: instance.image, address: dial(instance) ?? '' }),
    version: answer?.kind === 'answered' ? answer.version : null,
    role: roleOf(name, answer, leader),
    ...unreachableReason(answer, seen.guests, instance?.id),
    ...(problems.length > 0 && { problems }),
  };
}

/** Explains why a member does not respond. An SSH failure takes precedence, because it also makes the member unreachable. */
function unreachableReason(
  answer: ObservedMember['answer'] | undefined,
  guests: Observation['guests'],
  instance: string | undefined,
): Pick<NodeLine, 'because'> {
  if (answer?.kind === 'answered') return {};
  const guest = guests.find((one) => one.instance === instance)?.answer;
  if (guest?.kind === 'silent') return { because: guest.because };
  return answer === undefined ? {} : { because: answer.because };
}

function roleOf(
  node: string,
  answer: ObservedMember['answer'] | undefined,
  leader: string | null,
): NodeLine['role'] {
  if (answer === undefined) return 'silent';
  if (answer.kind === 'silent')
    return answer.heard === undefined ? 'silent' : answer.heard === 'learner' ? 'learner' : 'refuses';
  if (answer.leader === undefined) return answer.healthy ? 'replica' : 'unhealthy replica';
  if (leader === node) return 'leader';
  if (!answer.voters.includes(node)) return 'not a voter';
  return answer.healthy ? 'voter' : 'unhealthy voter';
}

/** Prints a summary as a table, and how to connect. */
export function saySummary(output: AccountSession, summary: ClusterSummary): void {
  const { inspectCommand } = requireProvisioning(output.release);
  const roles = output.release.service.roleNames;
  const lines = summaryLines(summary, roles);
  const rows = summary.nodes.map((one) => [
    one.node,
    one.zone,
    one.serviceAddress,
    one.version ?? '-',
    one.roleName ?? describeRole(one, roles),
  ]);
  const table = [
    `${summary.environment}/${summary.cluster}: ${summary.leadership}`,
    ...columnLines([['node', 'zone', 'service address', 'version', 'role'], ...rows]),
  ];
  sayDetails(output, lines, [...table, ...lines.slice(table.length)]);
  if (summary.connect === undefined) return;
  const { anonymous, authenticated = anonymous } = inspectCommand;
  const inspect = summary.login === undefined ? anonymous : authenticated;
  sayDetails(output, [`to connect: ${summary.connect}   then: ${inspect}`], []);
}

/** The role that a member of a service without a leader reports, such as `active-controller`. */
function findOwnRole({ node }: NodeLine, { service }: Observation): string | undefined {
  const answer = service.members.find((member) => member.node === node)?.answer;
  if (answer?.kind !== 'answered' || answer.leader !== undefined || answer.role === undefined)
    return undefined;
  return `${answer.healthy ? '' : 'unhealthy '}${answer.role.name}`;
}

function describeRole({ role, problems }: NodeLine, roles: RoleNames): string {
  if (role === 'not a voter' && problems === undefined) return role;
  if (role === 'silent' && lacksQuorum(problems)) return 'no quorum';
  return `${role === 'leader' && problems !== undefined ? 'unhealthy ' : ''}${nameRole(role, roles)}`;
}

function nameRole(role: NodeLine['role'], roles: RoleNames): string {
  if (role === 'silent') return 'unreachable';
  if (roles === undefined) return role;
  if (role === 'not a voter') return 'not a member';
  return role === 'leader' ? roles.leader : role.replace('voter', () => roles.follower);
}

const roleProblems: Partial<Record<NodeLine['role'], string>> = {
  refuses: 'answers, but refuses requests',
  learner: 'is a learner, which has no vote; promote it or remove it',
};

/** A cause replaces the error of a failed query, which is only its symptom. */
function describeNode({ node, role, because, problems = [] }: NodeLine): readonly string[] {
  const hasCause = problems.some(({ kind }) => !['access-denied', 'unknown', 'unreachable'].includes(kind));
  if (because !== undefined && !hasCause)
    return [`${node} ${roleProblems[role] ?? 'does not answer'}: ${because}`];
  return problems.length === 0 ? [] : [`${node} is unhealthy: ${describeProblems(problems)}`];
}

/** Formats a cluster summary as a table of nodes, followed by problems and warnings. Pure. */
export function summaryLines(summary: ClusterSummary, roles?: RoleNames): readonly string[] {
  const head = [
    'node',
    'zone',
    'instance',
    'image',
    'address',
    'service address',
    'volume',
    'version',
    'role',
  ];
  const rows = summary.nodes.map((one) => [
    one.node,
    one.zone,
    one.instance,
    one.image,
    one.address,
    one.serviceAddress,
    one.volume,
    one.version ?? '-',
    one.roleName ?? describeRole(one, roles),
  ]);
  return [
    `${summary.environment}/${summary.cluster}, ${summary.release}: ${summary.leadership}`,
    ...columnLines([head, ...rows]),
    ...summary.nodes.flatMap(describeNode),
    ...formatData(summary),
    ...formatAgents(
      summary,
      summary.nodes.flatMap(({ version }) => version ?? []),
    ),
    ...(summary.warnings ?? []).map((warning) => `warning: ${warning}`),
    ...formatDataRepairs(summary),
  ];
}
