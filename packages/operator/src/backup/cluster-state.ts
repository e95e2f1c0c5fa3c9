import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { guardLeft, type MemberAnswer } from '@moult/rolling-upgrade';
import { guardFound, type ObservationPorts } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { nodesOf } from '../provisioned/engine/release-of.js';
import { readProvisioned } from '../provisioned/rollout/provisioned-cluster.js';
import {
  clusterLabel,
  recordsOf,
  type AccountSession,
  type ClusterSession,
} from '../provisioned/session/cluster-session.js';
import { renameRoles } from '../messages/role-names.js';
import { observeCurrentRun } from '../state/current-run.js';
import { emptyObservation } from '../rollout/members.js';
import { observeUntilHealthy } from '../rollout/observe-until-healthy.js';

export { openSsh } from '../provisioned/rollout/open-ssh.js';

/** A member that responds. */
export interface RespondingMember {
  readonly node: string;
  readonly healthy: boolean;
  readonly problems?: MemberAnswer['problems'];
  readonly version: string;
  readonly leader: string | null;
}

/**
 * Returns the Terraform stack of a cluster that has instances.
 * @throws {CommandFailed} (4) that suggests the command `next`, if it has none.
 */
export async function readRunningStack(
  session: ClusterSession,
  next = 'status',
): Promise<ClusterDescription> {
  const { situation, stack } = await readProvisioned(session);
  if (stack !== null && situation.kind !== 'no-machines') return stack;
  const because = `No cluster runs in ${clusterLabel(session.config)}.`;
  throw CommandFailed.of('no-cluster', 4, because, session.hints.other(next));
}

/** The original values of the service settings that a run has changed and not yet restored. Null if there are none. */
export async function readOriginalSettings(
  session: AccountSession,
): Promise<Readonly<Record<string, string>> | null> {
  const { progress } = await observeCurrentRun(recordsOf(session));
  return progress.phase.kind === 'finished' ? guardLeft(progress) : guardFound(progress);
}

/** The members that respond. The observation is repeated a few times while any member is unhealthy. */
export async function observeMembers(
  ports: ObservationPorts,
  stack: ClusterDescription,
): Promise<readonly RespondingMember[]> {
  const { service } = await observeUntilHealthy(ports, { cluster: stack.cluster, nodes: nodesOf(stack) });
  return service.members.flatMap(({ node, answer }) =>
    answer.kind === 'answered' ? [{ leader: null, ...answer, node }] : [],
  );
}

/**
 * The member whose version and image a backup records. For a partitioned service that is the newest one, which reads the others' data.
 * Safety rule: all its members must serve then, because only a running member flushes its writes. A damaged file does not prevent that.
 * @throws {CommandFailed} (4)
 */
export async function chooseBackupSource(
  session: AccountSession,
  ports: ObservationPorts,
  stack: ClusterDescription,
): Promise<RespondingMember> {
  const { service } = session.release;
  if (service.backup?.listReplicaSets === undefined) return findBackupLeader(session, ports, stack);
  const members = (await observeMembers(ports, stack)).filter(
    ({ healthy, problems }) => healthy || problems?.every(({ kind }) => kind === 'damaged-data') === true,
  );
  const newest = members.find(({ version: to }) =>
    members.every(
      ({ version }) =>
        version === to || service.rules(emptyObservation, to).versionPath(version, to, []).kind === 'allowed',
    ),
  );
  if (newest !== undefined && members.length === stack.nodes.length) return newest;
  const because = `A backup of ${service.name} needs every member healthy, at versions that can run together.`;
  throw CommandFailed.of('member-unhealthy', 4, because, session.hints.other('status'));
}

/**
 * Safety rule: a backup is taken from the leader, because any other member may lack acknowledged writes.
 * @throws {CommandFailed} (4) if there is none.
 */
export async function findBackupLeader(
  { release, hints }: AccountSession,
  ports: ObservationPorts,
  stack: ClusterDescription,
): Promise<RespondingMember> {
  const leader = (await observeMembers(ports, stack)).find((one) => one.leader === one.node);
  if (leader !== undefined) return leader;
  const because =
    'No member is the leader, or it is unreachable, so a backup could lack acknowledged writes.';
  throw CommandFailed.of(
    'member-unhealthy',
    4,
    renameRoles(because, release.service.roleNames),
    hints.other('status'),
  );
}
