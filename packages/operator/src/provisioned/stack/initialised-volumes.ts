import { DescribeVolumesCommand, type Volume } from '@aws-sdk/client-ec2';
import { parseVolumeUse, removedNode, tagKeys, tagOf } from '@moult/aws/internal';
import { clusterId, type AccountSession } from '../session/cluster-session.js';

/** The volumes of the cluster's nodes that have held data, including those that are being deleted. */
export async function listInitialisedVolumes(session: AccountSession): Promise<readonly Volume[]> {
  const { environment, cluster } = clusterId(session);
  const Filters = [
    { Name: `tag:${tagKeys.environment}`, Values: [environment] },
    { Name: `tag:${tagKeys.cluster}`, Values: [cluster] },
    { Name: 'tag-key', Values: [tagKeys.initialised] },
  ];
  const { Volumes = [] } = await session.clients.ec2Reads.send(new DescribeVolumesCommand({ Filters }));
  return Volumes.filter(({ Tags }) => tagOf(Tags, tagKeys.node) !== removedNode);
}

/** The service version that last used each volume with data. Null for a volume whose tag does not say. */
export async function readVolumeVersions(session: AccountSession): Promise<readonly (string | null)[]> {
  return (await listInitialisedVolumes(session))
    .filter(({ State }) => State !== 'deleting' && State !== 'deleted')
    .map(
      ({ VolumeId = '', Tags }) =>
        parseVolumeUse(VolumeId, tagOf(Tags, tagKeys.lastUse))?.serviceVersion ?? null,
    );
}
