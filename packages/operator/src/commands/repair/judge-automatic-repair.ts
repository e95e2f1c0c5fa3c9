import type { RunRecord } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { diagnose } from '@moult/rolling-upgrade';
import { defaultSettings, type Observation } from '@moult/rolling-upgrade/internal';
import { nodesOf } from '../../provisioned/engine/release-of.js';

type Stack = Pick<ClusterDescription, 'nodes'>;

/** The node that an automatic repair may replace, or why a person must decide. */
export type AutomaticRepair =
  | { readonly kind: 'replace'; readonly node: string }
  | { readonly kind: 'declined'; readonly because: string };

/** A second failure within this time (ms) of a repair suggests a cause that another instance does not cure. */
const quietMs = 6 * 3_600_000;

/** Decides whether a node is replaced without a person. `lastRun` has finished. Pure. */
export function judgeAutomaticRepair(
  stack: Stack,
  seen: Observation,
  lastRun: Pick<RunRecord, 'intent' | 'since'> | null,
): AutomaticRepair {
  const { out, lost, damaged = [] } = diagnose({ nodes: nodesOf(stack), settings: defaultSettings }, seen);
  const node = stack.nodes.find(({ name }) => out.includes(name));
  if (node === undefined) return { kind: 'declined', because: 'Every member is healthy.' };
  const volume = seen.cloud.volumes.find(({ id }) => id === node.volumeId);
  const decline = (because: string): AutomaticRepair => ({ kind: 'declined', because });
  // Safety rule: several failures at once may have a common cause, such as an outage of a zone.
  if (out.length > 1) return decline(`More than one member is not healthy: ${out.join(', ')}.`);
  if (volume?.history !== 'initialised' || [...lost, ...damaged].includes(node.name))
    return decline(`The data of ${node.name} is missing or outdated, and an automatic repair rebuilds none.`);
  if (!isReportedGone(node.name, volume, seen))
    return decline(
      `EC2 does not report the instance of ${node.name} as terminated, or as stopped for a retirement.`,
    );
  if (seen.service.dataRepairs !== undefined)
    return decline(
      `A returning member of this service needs a data repair, and can bring deleted data back.`,
    );
  if (lastRun?.intent === 'heal' && seen.at - Date.parse(lastRun.since) < quietMs)
    return decline(`The last repair began at ${lastRun.since}, less than six hours ago.`);
  return { kind: 'replace', node: node.name };
}

/**
 * Safety rule: only EC2's positive report counts. A listing may lack a running instance, and still show its terminated predecessor, so the
 * data volume must not be attached to an instance that is not gone. An instance that a person has stopped stays stopped.
 */
function isReportedGone(
  node: string,
  { attachment }: Observation['cloud']['volumes'][number],
  { cloud }: Observation,
): boolean {
  const own = cloud.instances.filter((one) => one.node === node);
  const areAllGone = own.every(
    ({ state, isRetired }) => state === 'terminated' || (state === 'stopped' && isRetired === true),
  );
  const isHolderListed = attachment.kind === 'free' || own.some(({ id }) => id === attachment.instance);
  return own.length > 0 && areAllGone && isHolderListed;
}
