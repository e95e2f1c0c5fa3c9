import {
  findProfile,
  listResources,
  removeInstanceProfile,
  removeInstanceRole,
  removeResource,
  type Resource,
} from '@moult/aws';
import type { NodePlacements } from '../session/choose-addresses.js';
import type { StackState } from '../session/stack-state.js';
import { type ClusterSession, clusterId } from '../session/cluster-session.js';
import { CommandFailed } from '@moult/service';
import { blockOfData, judgeOrphans, placementsOf } from './orphans.js';
import { refuseNameClash } from './refuse-name-clash.js';
import { findClusterRoles, unplacedLines } from './cluster-roles.js';

/** Data volumes by node that are taken over, and the VPC block that the cluster's data knows, if there is any. */
export interface ReclaimedData {
  readonly volumes: Readonly<Record<string, string>>;
  readonly block: string | null;
  /** Where its nodes lived, if that was in a VPC of others. */
  readonly places?: NodePlacements;
}

/**
 * Finds what a killed terraform made and never noted, and what a destroy has kept: what nobody uses, and the data volumes
 * that are to be taken over. Changes nothing.
 * @throws {CommandFailed} (4) if instances run and the state is lost, or another cluster uses the same resource names.
 */
export async function findReclaimable(
  session: ClusterSession,
  state: StackState | null,
): Promise<ReclaimedData & { readonly remove: readonly Resource[] }> {
  const { environment, cluster } = clusterId(session);
  const listed = await listResources(session.clients.ec2Reads, null);
  refuseNameClash({ environment, cluster }, listed);
  const things = listed.filter((one) => one.environment === environment && one.cluster === cluster);
  const verdict = judgeOrphans(things, state?.ids ?? new Set());
  if (verdict.kind === 'lost-state') {
    throw CommandFailed.of(
      'stack-lost',
      4,
      `${verdict.instances.join(', ')} of ${environment} run, but Terraform's state does not know their network: the state was lost; bring back an earlier version of s3://${session.stateBucket}/terraform/${environment}/${cluster}.`,
    );
  }
  const block = blockOfData(things);
  const kept = placementsOf(things);
  const known = { block, ...(kept === null ? {} : { places: kept }) };
  if (verdict.kind === 'none') return { ...known, volumes: {}, remove: [] };
  return { ...known, volumes: verdict.adopt, remove: verdict.remove };
}

/** The same, with what nobody uses removed. Called under the lease. */
export async function clearOrphans(
  session: ClusterSession,
  state: StackState | null,
): Promise<ReclaimedData> {
  const { clients, say } = session;
  const { remove, ...kept } = await findReclaimable(session, state);
  await clearRole(session, state);
  for (const thing of remove) {
    say(`left over from a killed run: ${thing.kind} ${thing.id} is removed`);
    await removeResource(clients.ec2Reads, thing, session.interrupts.second);
  }
  for (const line of reclaimedLines(kept)) say(line);
  return kept;
}

/** What is taken over, and where it comes back to. Pure. */
export function reclaimedLines({ volumes, block }: ReclaimedData): readonly string[] {
  const lines = Object.entries(volumes).map(
    ([node, volume]) => `${volume} of ${node} exists and is taken over`,
  );
  if (block === null) return lines;
  return [
    ...lines,
    `the data has the addresses of its members in ${block}: the cluster is created there again`,
  ];
}

/**
 * A role or a profile that no state knows stands in the way of the next of its name. Only those of this region are looked at:
 * the same cluster in another region has a role too, and its machines read their secrets through it.
 */
async function clearRole(session: ClusterSession, state: StackState | null): Promise<void> {
  const { clients, say } = session;
  const { own, unplaced } = await findClusterRoles(clients, clusterId(session));
  // One that the state knows is of this region, whatever its policy says.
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
