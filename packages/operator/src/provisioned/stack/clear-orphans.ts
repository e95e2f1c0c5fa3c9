import {
  findProfile,
  listResources,
  removedNode,
  removeInstanceProfile,
  removeInstanceRole,
  removeResource,
  type Resource,
} from '@moult/aws/internal';
import type { NodePlacements } from '../session/choose-addresses.js';
import type { StackState } from '../session/stack-state.js';
import { clusterId, type AccountSession, type MemberSession } from '../session/cluster-session.js';
import { CommandFailed } from '@moult/service';
import { blockOfData, judgeOrphans, placementsOf } from './orphans.js';
import { refuseNameClash } from './refuse-name-clash.js';
import { findClusterRoles, unplacedLines } from './cluster-roles.js';

/** The data volumes to import, by node, and the CIDR block that their data refers to, if any. */
export interface ReclaimedData {
  readonly volumes: Readonly<Record<string, string>>;
  readonly block: string | null;
  /** The nodes' previous placements in an existing VPC. */
  readonly places?: NodePlacements;
}

/**
 * Finds resources that a killed Terraform never recorded or that a destroy retained: unused ones to remove, and data volumes to import. Changes nothing.
 * @throws {CommandFailed} (4) if instances run and the state is lost, or another cluster uses the same resource names.
 */
export async function findReclaimable(
  session: AccountSession,
  state: StackState | null,
): Promise<ReclaimedData & { readonly remove: readonly Resource[] }> {
  const { environment, cluster } = clusterId(session);
  const listed = await listResources(session.clients.ec2Reads, null);
  refuseNameClash({ environment, cluster }, listed);
  // Safety rule: the volume of a removed node is never imported again.
  const resources = listed.filter(
    (one) => one.environment === environment && one.cluster === cluster && one.node !== removedNode,
  );
  const verdict = judgeOrphans(resources, state?.ids ?? new Set());
  if (verdict.kind === 'lost-state') {
    throw CommandFailed.of(
      'stack-lost',
      4,
      `${verdict.instances.join(', ')} of ${environment} are running, but their network is not in Terraform's state: the state was lost; restore an earlier version of s3://${session.stateBucket}/terraform/${environment}/${cluster}.`,
    );
  }
  const block = blockOfData(resources);
  const kept = placementsOf(resources);
  const known = { block, ...(kept === null ? {} : { places: kept }) };
  if (verdict.kind === 'none') return { ...known, volumes: {}, remove: [] };
  return { ...known, volumes: verdict.adopt, remove: verdict.remove };
}

/** Like `findReclaimable`, but removes the unused resources. Call it under the lease. */
export async function clearOrphans(session: MemberSession, state: StackState | null): Promise<ReclaimedData> {
  const { clients, say } = session;
  const { remove, ...kept } = await findReclaimable(session, state);
  await clearRole(session, state);
  for (const resource of remove) {
    say(`left over from a killed run: ${resource.kind} ${resource.id} is removed`);
    await removeResource(clients.ec2Reads, resource, session.interrupts.second);
  }
  for (const line of reclaimedLines(kept)) say(line);
  return kept;
}

/** Lines that name the imported volumes and their CIDR block. Pure. */
export function reclaimedLines({ volumes, block }: ReclaimedData): readonly string[] {
  const lines = Object.entries(volumes).map(
    ([node, volume]) => `${volume} of ${node} exists and will be reused`,
  );
  if (block === null) return lines;
  return [...lines, `the kept data refers to member addresses in ${block}, so the cluster reuses that block`];
}

/**
 * Removes a role or profile that is not in the state, because it blocks a new one with its name. Only this region's are considered: a cluster of the
 * same name in another region reads its secrets through its own role.
 */
async function clearRole(session: AccountSession, state: StackState | null): Promise<void> {
  const { clients, say } = session;
  const { own, unplaced } = await findClusterRoles(clients, clusterId(session));
  // An IAM role in this cluster's Terraform state counts as this region's, whichever region its inline policy names.
  const known = new Set([state?.role, state?.profile]);
  for (const line of unplacedLines(unplaced.filter((name) => !known.has(name)))) say(line);
  for (const name of [...own.map((one) => one.name), ...unplaced.filter((one) => known.has(one))]) {
    const there = await findProfile(clients.iam, name);
    if (there.role && state?.role !== name) {
      say(`left over from a killed run: role ${name} is removed`);
      await removeInstanceRole(clients.iam, name);
    } else if (there.profile && state?.profile !== name) {
      say(`left over from a killed run: instance profile ${name} is removed`);
      await removeInstanceProfile(clients.iam, name);
    }
  }
}
