import type { Volume } from '@aws-sdk/client-ec2';
import { listVolumeModifications } from '@moult/aws/internal';
import { type ClusterSpec, planAddresses } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { maxThroughput } from '../../definition/volume-limits.js';
import { readCurrentStackState, type AccountSession } from '../session/cluster-session.js';
import { volumesIn } from '../session/stack-state.js';
import type { PlannedChange } from '../terraform/messages.js';

/**
 * Adjusts Terraform's input to the existing data volumes, which are given by node. A volume that was grown beyond the configured size always
 * keeps its size, because EC2 cannot shrink it. With `kept`, no existing volume is modified at all. Pure.
 */
export function fitToVolumes(
  wanted: ClusterSpec,
  existing: ReadonlyMap<string, Volume>,
  mode: 'kept' | 'modified',
): ClusterSpec {
  const spec =
    mode === 'kept'
      ? withSettingsOf(wanted, [...existing.values()])
      : limitThroughput(wanted, [...existing.values()]);
  const sizes = new Map([...existing].map(([node, { Size = 0 }]) => [node, Size]));
  if (mode === 'kept' && sizes.size > 0) {
    // A lost volume gets the size of the smallest other one, because it must hold the same data, and EC2 limits its IOPS by its size.
    const smallest = Math.min(...sizes.values());
    for (const { name } of planAddresses(spec).nodes) sizes.set(name, sizes.get(name) ?? smallest);
  }
  const grown = [...sizes].filter(([, size]) => size > spec.dataVolumeGiB);
  return grown.length === 0 ? spec : { ...spec, volumeSizes: Object.fromEntries(grown) };
}

/** Volumes keep a throughput that the definition does not name, but EC2 allows gp3 at most 1 MiB/s for four IOPS. */
function limitThroughput(wanted: ClusterSpec, volumes: readonly Volume[]): ClusterSpec {
  const most = Math.floor((wanted.volumeIops ?? 3_000) / 4);
  const isTooHigh = wanted.volumeType === 'gp3' && volumes.some(({ Throughput = 0 }) => Throughput > most);
  return isTooHigh ? { volumeThroughput: Math.min(most, maxThroughput), ...wanted } : wanted;
}

/** Takes the size, type, IOPS and throughput from the existing volumes. A volume that has to be created again gets them too. */
function withSettingsOf(wanted: ClusterSpec, volumes: readonly Volume[]): ClusterSpec {
  const [first] = volumes;
  if (first === undefined) return wanted;
  const { volumeType: _type, volumeIops: _iops, volumeThroughput: _throughput, ...rest } = wanted;
  const sizes = volumes.flatMap(({ Size }) => Size ?? []);
  const sized = { ...rest, dataVolumeGiB: Math.min(wanted.dataVolumeGiB, ...sizes) };
  // EC2 reports IOPS for gp2 too, but refuses a request that sets them.
  const iopsOf = ({ VolumeType, Iops }: Volume): number | undefined =>
    VolumeType === 'gp2' ? undefined : Iops;
  const [volumeType, volumeIops] = [volumeTypes.find((one) => one === first.VolumeType), iopsOf(first)];
  const areAlike = volumes.every((one) => one.VolumeType === volumeType && iopsOf(one) === volumeIops);
  // Without a type in its input, Terraform ignores the type and the IOPS of existing volumes.
  if (!areAlike || volumeType === undefined) return sized;
  // Terraform would reject a throughput that was raised by hand beyond its provider's range. It ignores one that its input omits.
  const isKept = ({ Throughput }: Volume): boolean =>
    Throughput === first.Throughput && (Throughput ?? 0) <= maxThroughput;
  const volumeThroughput = volumes.every(isKept) ? first.Throughput : undefined;
  return {
    ...sized,
    volumeType,
    ...(volumeIops === undefined ? {} : { volumeIops }),
    ...(volumeThroughput !== undefined && wanted.volumeThroughput !== undefined && { volumeThroughput }),
  };
}

const volumeTypes = ['gp2', 'gp3', 'io1', 'io2'] as const;

/** The attributes of `aws_ebs_volume` that Terraform changes with ModifyVolume. */
const modifiedAttributes: ReadonlySet<string> = new Set(['size', 'type', 'iops', 'throughput']);

/**
 * Refuses a plan that modifies a volume whose last modification has not completed. EC2 would refuse it halfway through the apply.
 * @throws {CommandFailed} (4) naming each such volume.
 */
export async function refuseBusyVolumes(
  session: AccountSession,
  changes: readonly PlannedChange[],
): Promise<void> {
  const modified = changes.filter(
    ({ type, differences = [] }) =>
      type === 'aws_ebs_volume' && differences.some(({ attribute }) => modifiedAttributes.has(attribute)),
  );
  if (modified.length === 0) return;
  const known = volumesIn(await readCurrentStackState(session));
  const ids = modified.flatMap(({ address }) => known.get(address) ?? []);
  await refuseIfBeingModified(session, ids);
}

/** Like {@link refuseBusyVolumes}, for the volumes with these ids. */
export async function refuseIfBeingModified(session: AccountSession, ids: readonly string[]): Promise<void> {
  const busy = await listVolumeModifications(session.clients.ec2Reads, ids);
  if (busy === 'denied') {
    session.say('warning: EC2 may refuse the volume changes: ec2:DescribeVolumesModifications is denied');
    return;
  }
  if (busy.length === 0) return;
  const list = busy.map(({ volume, state, percent }) => `${volume} (${state}, ${String(percent)} %)`);
  const because = `EC2 modifies a volume only after its last modification has completed, which can take hours. Still in progress: ${list.join(', ')}. Nothing was changed: wait, or revert the edit of the volumes.`;
  throw CommandFailed.of('volume-busy', 4, because, session.hints.again);
}

/** Whether EC2 reports an unfinished modification of one of the cluster's data volumes. */
export async function hasBusyVolume(session: AccountSession): Promise<boolean> {
  const ids = [...volumesIn(await readCurrentStackState(session)).values()];
  const busy = await listVolumeModifications(session.clients.ec2Reads, ids);
  return busy !== 'denied' && busy.length > 0;
}
