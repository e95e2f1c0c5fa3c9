import { type ClusterInstance, clusterInstances, tagKeys, tagOf } from '@moult/aws';
import type { ClusterDescription } from '@moult/cluster-stack';
import { type MemberSeen, type Observation, warningsOf } from '@moult/rolling-upgrade';
import { type ClusterSession, clusterId } from '../session/cluster-session.js';
import { leadershipLine, leadershipOf } from '../../render/leadership.js';
import { sshRoute } from '../../account/ssh-route.js';
import { openObservedCluster } from './open-run.js';
import { observeCluster } from './observe-cluster.js';
import { clusterCautions } from '../stack/cluster-cautions.js';
import { hostOf } from '../../account/host-of.js';
import type { ObservedCluster } from '../engine/open-cluster.js';
import { nodesOf } from '../engine/release-of.js';
import { columnLines } from '../../render/column-lines.js';
import { sshCommand } from '../../render/ssh-command.js';
import { provisioningOf } from '../release/cluster-release.js';

/** One node as an operator looks for it. */
interface NodeLine {
  readonly node: string;
  readonly zone: string;
  readonly instance: string;
  readonly image: string;
  /** Where to log in. */
  readonly address: string;
  readonly serviceAddress: string;
  readonly volume: string;
  /** As the member itself says; null while it does not answer. */
  readonly version: string | null;
  readonly role: 'leader' | 'voter' | 'not a voter' | 'learner' | 'refuses' | 'silent';
  /** Why the member says nothing of itself, as far as that is known; absent of one that answers. */
  readonly because?: string;
}

/** The cluster as it is now. */
export interface ClusterSummary {
  readonly environment: string;
  readonly cluster: string;
  readonly release: string;
  readonly nodes: readonly NodeLine[];
  readonly leadership: string;
  /** What to see to before the next roll, a sentence each. */
  readonly warnings?: readonly string[];
  /** Members ask everybody for a login. Absent: they do not, or nobody could find out. */
  readonly login?: 'asked';
  /** The command that logs in on the first node, with the key that let us in; absent while nobody could. */
  readonly connect?: string;
}

/** Looks at a cluster that is open, every member asked itself. */
export async function observeForSummary(
  session: ClusterSession,
  description: ClusterDescription,
  { eyes: observer }: Pick<ObservedCluster, 'eyes'>,
): Promise<Observation> {
  const { network, launchTemplate: template } = description;
  const seen = await observeCluster(session.clients, observer, {
    cluster: clusterId(session).cluster,
    nodes: nodesOf(description),
    template,
    ...(network === undefined ? {} : { network }),
  });
  session.onSeen?.({ kind: 'nodes', seen });
  return seen;
}

/** Sums up what a look has just shown. */
export async function summarise(
  session: ClusterSession,
  description: ClusterDescription,
  seen: Observation,
): Promise<ClusterSummary> {
  const { clients, cloud, config } = session;
  const { environment, cluster } = clusterId(session);
  const [instances, cautions] = await Promise.all([
    clusterInstances(clients.ec2Reads, { environment, cluster }),
    clusterCautions(session),
  ]);
  const leadership = leadershipOf(seen.service);
  const user = provisioningOf(session.release).loginUser;
  const { reachedAt, login } = sshRoute({ ...config, cloud, user, auth: await session.login() });
  const dial = hostOf(reachedAt);
  const lines = description.nodes.map((node) =>
    nodeLine(node, { seen, instances, dial, leader: leadership.leader }),
  );
  const address = lines[0]?.address ?? '';
  const connect = address === '' ? null : sshCommand(address, login, config);
  return {
    environment,
    cluster,
    release: releasesOf(instances) ?? description.release,
    leadership: leadershipLine(null, leadership) ?? noLeadership(seen),
    warnings: [...warningsOf(seen), ...unsafeOf(seen), ...(seen.service.cautions ?? []), ...cautions],
    nodes: lines,
    ...(seen.service.facts?.['access control'] === 'on' ? { login: 'asked' } : {}),
    ...(connect === null ? {} : { connect }),
  };
}

/** Nobody tells who leads: silence, and the want of rights, are not the same. */
function noLeadership({ service }: Observation): string {
  const isShutOut = service.members.some(
    ({ answer }) => answer.kind === 'silent' && answer.heard === 'no-rights',
  );
  return isShutOut
    ? 'members answer, but refuse requests: a token or a login is missing'
    : 'no member answers';
}

/** Settings, alarms and learners with which a roll is refused. */
function unsafeOf({ service }: Observation): readonly string[] {
  return service.unsafe.map(
    ({ node, setting, value, because }) =>
      `${node}: ${setting} = ${value}: ${because}. A roll is refused as long as this is so.`,
  );
}

/** What the machines were launched by, whatever Terraform was applied for since; null without a machine. */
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
    ...whySilent(answer, seen.guests, instance?.id),
  };
}

/** What the machine did to a login comes first: a member behind it cannot be asked either. */
function whySilent(
  answer: MemberSeen['answer'] | undefined,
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
  answer: MemberSeen['answer'] | undefined,
  leader: string | null,
): NodeLine['role'] {
  if (answer === undefined) return 'silent';
  if (answer.kind === 'silent')
    return answer.heard === undefined ? 'silent' : answer.heard === 'learner' ? 'learner' : 'refuses';
  if (leader === node) return 'leader';
  return answer.healthy && answer.voters.includes(node) ? 'voter' : 'not a voter';
}

/** Looks at the cluster, and says how it is and how to connect. */
export async function sayCluster(
  session: ClusterSession,
  description: ClusterDescription,
): Promise<ClusterSummary> {
  await using opened = await openObservedCluster(session, description);
  const seen = await observeForSummary(session, description, opened);
  const summary = await summarise(session, description, seen);
  saySummary(session, summary);
  return summary;
}

/** Prints a summary as a table, and how to connect. */
export function saySummary(
  { say, release }: Pick<ClusterSession, 'say' | 'release'>,
  summary: ClusterSummary,
): void {
  for (const line of summaryLines(summary)) say(line);
  if (summary.connect === undefined) return;
  const { anonymous, authenticated = anonymous } = provisioningOf(release).inspectCommand;
  say(`to connect: ${summary.connect}   then: ${summary.login === undefined ? anonymous : authenticated}`);
}

const saysNothing: Partial<Record<NodeLine['role'], string>> = {
  refuses: 'answers, but refuses requests',
  learner: 'is a learner, which has no vote; promote it or remove it',
};

/** The table. Pure. */
export function summaryLines(summary: ClusterSummary): readonly string[] {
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
    ...[one.node, one.zone, one.instance, one.image, one.address, one.serviceAddress, one.volume],
    ...[one.version ?? '-', one.role],
  ]);
  return [
    `${summary.environment}/${summary.cluster}, ${summary.release}: ${summary.leadership}`,
    ...columnLines([head, ...rows]),
    ...summary.nodes.flatMap(({ node, role, because }) =>
      because === undefined ? [] : [`${node} ${saysNothing[role] ?? 'does not answer'}: ${because}`],
    ),
    ...(summary.warnings ?? []).map((warning) => `warning: ${warning}`),
  ];
}
