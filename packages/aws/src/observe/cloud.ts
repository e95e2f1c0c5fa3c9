import type { ObservedCloud, ObservedInstance, ObservedVolume } from '@moult/rolling-upgrade/internal';
import type { EC2Client } from '@aws-sdk/client-ec2';
import { describeByIds } from '../ec2/by-ids.js';
import { ownerFilters, type ClusterSite } from '../ec2/cluster.js';
import { describeInstances, type InstanceFacts } from '../ec2/instance.js';
import { describeSnapshots } from '../ec2/snapshots.js';
import { isClientAgent, tagKeys, tagOf } from '../ec2/tags.js';
import { describeVolumes, type VolumeFacts } from '../ec2/volume.js';
import { parseVolumeUse } from '../ec2/volume-tags.js';

/** The resources that an observation of the cloud covers. */
export interface CloudQuery {
  /** The ids of the data volumes to describe, along with their snapshots. */
  readonly volumes: readonly string[];
  /** Ids of more data volumes, without their snapshots. */
  readonly beside?: readonly string[];
  /** The nodes whose instances are described. Default: all. */
  readonly nodes?: readonly string[] | undefined;
  /** Receives the volumes as soon as they are described, which may be long before the snapshots are. */
  readonly onVolumes?: (volumes: readonly ObservedVolume[]) => void;
}

/**
 * Describes a cluster's instances, volumes and snapshots in three parallel EC2 calls (more only if a page or filter is full). Polling each
 * instance separately every second would get the account throttled.
 */
export async function observeCloud(
  ec2: EC2Client,
  site: ClusterSite,
  { volumes, beside = [], nodes, onVolumes }: CloudQuery,
): Promise<Omit<ObservedCloud, 'credentialsEnd'>> {
  const mine = ownerFilters(site);
  const [instances, volumesFound, snapshots] = await Promise.all([
    nodes === undefined
      ? describeInstances(ec2, { Filters: mine })
      : describeByIds(`tag:${tagKeys.node}`, nodes, (Filters) =>
          describeInstances(ec2, { Filters: [...mine, ...Filters] }),
        ),
    observeVolumes(ec2, [...volumes, ...beside]).then((found) => {
      onVolumes?.(found);
      return found;
    }),
    describeByIds('volume-id', volumes, (Filters) => describeSnapshots(ec2, [...mine, ...Filters])),
  ]);
  return {
    instances: instances.flatMap(toObservedInstance),
    volumes: volumesFound,
    snapshots,
  };
}

/** Describes data volumes by their ids. */
export async function observeVolumes(
  ec2: EC2Client,
  ids: readonly string[],
): Promise<readonly ObservedVolume[]> {
  return (await describeByIds('volume-id', ids, (Filters) => describeVolumes(ec2, { Filters }))).map(
    toObservedVolume,
  );
}

/** Converts an instance for the engine. One without a node tag is skipped: it is not a node's, or its tags are not visible yet. */
function toObservedInstance(facts: InstanceFacts): ObservedInstance[] {
  const { id, image, state, because, isRetired, zone, data, tags } = facts;
  const node = tagOf(tags, tagKeys.node);
  if (node === undefined || isClientAgent(tags)) return [];
  const isRead = data.every((one) => one.endsWithInstance !== 'unread');
  const ending = data.filter((one) => one.endsWithInstance === 'yes').map((one) => one.volume);
  const deletesOnTermination = isRead ? ending : 'unread';
  const why = {
    ...(because !== undefined && because !== '' && { because }),
    ...(isRetired && { isRetired }),
  };
  return [{ id, node, image, templateVersion: versionOf(facts), zone, state, ...why, deletesOnTermination }];
}

/** The template version that the instance was launched from; 0 if unknown. */
function versionOf({ tags }: InstanceFacts): number {
  const own = tagOf(tags, tagKeys.templateVersion) ?? tagOf(tags, 'aws:ec2launchtemplate:version') ?? '';
  return /^[1-9]\d{0,8}$/.test(own) ? Number(own) : 0;
}

/** Converts a volume for the engine. The initialised tag counts whatever its value, so that a doubtful volume is never formatted. */
function toObservedVolume({ id, zone, attachment, snapshot, tags }: VolumeFacts): ObservedVolume {
  const history = tagOf(tags, tagKeys.initialised) === undefined ? 'blank' : 'initialised';
  const use = parseVolumeUse(id, tagOf(tags, tagKeys.lastUse));
  const isFounding = tagOf(tags, tagKeys.founding)?.split(' ').includes(id) === true;
  return {
    id,
    zone,
    attachment,
    history,
    ...(isFounding ? { founding: true } : {}),
    ...(use === null ? {} : { version: use.serviceVersion }),
    ...(use === null && snapshot !== undefined ? { restored: true } : {}),
  };
}
