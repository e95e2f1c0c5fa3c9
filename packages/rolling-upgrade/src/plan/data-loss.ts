import { byId, byInstance, byNode } from '../model/index-of.js';
import type { Observation, ObservedVolume } from '../model/observation.js';
import type { NodeSpec } from '../model/release.js';

/** How a node has lost the data of its member. */
export type DataLoss = 'volume-missing' | 'volume-blank' | 'volume-restored' | 'directory-empty';

/**
 * Whether the cluster's initial creation is unfinished, according to a tag on all its volumes. A volume that replaces a lost one never has
 * that tag.
 */
export function isFounding(nodes: readonly NodeSpec[], { cloud }: Observation): boolean {
  return nodes.every(({ volume }) => byId(cloud.volumes).get(volume)?.founding === true);
}

/** How a node has lost its data. Null if it has not, or if that cannot be determined without starting its member. */
export function dataLossOf(
  node: NodeSpec,
  nodes: readonly NodeSpec[],
  observation: Observation,
): DataLoss | null {
  const volume = byId(observation.cloud.volumes).get(node.volume);
  if (volume === undefined) return 'volume-missing';
  if (byNode(observation.service.members).get(node.name)?.answer.kind === 'answered') return null;
  if (isFounding(nodes, observation)) return null;
  if (volume.history === 'blank') return wasMember(node.name, observation) ? 'volume-blank' : null;
  if (isStale(volume, nodes, observation)) return 'volume-restored';
  return isEmpty(volume, observation) ? 'directory-empty' : null;
}

/** Whether a node with a blank volume used to be a member. It is new only if the running members do not list it, or if no volume has data. */
function wasMember(node: string, { cloud, service }: Observation): boolean {
  const lists = service.members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.voters] : []));
  if (lists.length > 0) return lists.some((voters) => voters.includes(node));
  return cloud.volumes.some(({ history }) => history === 'initialised');
}

/**
 * Safety rule: a volume restored from a snapshot lacks the writes that its member has acknowledged since. If all volumes are restored, the
 * whole cluster was, and none is stale.
 */
function isStale({ restored }: ObservedVolume, nodes: readonly NodeSpec[], { cloud }: Observation): boolean {
  return restored === true && nodes.some(({ volume }) => byId(cloud.volumes).get(volume)?.restored !== true);
}

function isEmpty({ attachment }: ObservedVolume, { guests }: Observation): boolean {
  const guest = attachment.kind === 'free' ? undefined : byInstance(guests).get(attachment.instance)?.answer;
  return guest?.kind === 'answered' && guest.volume.kind === 'mounted' && guest.volume.empty === true;
}

const causes: Readonly<Record<DataLoss, string>> = {
  'volume-missing': 'its data volume no longer exists',
  'volume-blank': 'its data volume is blank',
  'volume-restored': 'its data volume was made from a snapshot, and lacks what the member acknowledged since',
  'directory-empty': 'its data directory is empty',
};

/** Describes a data loss for a message about the node. */
export function describeDataLoss(loss: DataLoss): string {
  return causes[loss];
}
