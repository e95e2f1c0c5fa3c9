import { type AdoptedNode, savedFilesName } from '@moult/aws/internal';
import { type AdoptedCluster, splitByUnit } from './cluster/record.js';

/**
 * Merges all nodes' companion services (such as Patroni's etcd) and files to copy to new root volumes, because one image has to suit every
 * node. Pure.
 */
export function ofAllNodes({
  nodes,
}: Pick<AdoptedCluster, 'nodes'>): Required<Pick<AdoptedNode, 'companions' | 'files'>> {
  const companions = nodes.flatMap((node) => node.companions ?? []);
  return {
    companions: [...new Map(companions.map((one) => [one.unit, one])).values()],
    files: [...new Set(nodes.flatMap(({ files = [] }) => files))].toSorted(),
  };
}

/** The drop-ins that keep an image's units from starting without the data volume, or before the node's files are restored. Pure. */
export function dropInLines(cluster: Pick<AdoptedCluster, 'nodes' | 'unit'>): readonly string[] {
  return splitByUnit(cluster).flatMap(formatDropIns);
}

function formatDropIns(cluster: Pick<AdoptedCluster, 'nodes' | 'unit'>): readonly string[] {
  const { companions, files } = ofAllNodes(cluster);
  const at = cluster.nodes[0]?.mount.at ?? '';
  return [cluster, ...companions].flatMap(({ unit }) => [
    `  /etc/systemd/system/${unit}.service.d/data.conf:`,
    '    [Unit]',
    `    RequiresMountsFor=${at}`,
    `    ConditionPathIsMountPoint=${at}`,
    ...(files.length === 0 ? [] : [`    ConditionPathExists=!${at}/${savedFilesName}`]),
  ]);
}
