import type { InstanceSurvey } from '@moult/aws/internal';
import type { AdoptedCluster, MemberNode } from './cluster/record.js';
import type { AdoptableService } from './cluster/services.js';
import { type Finding, limitTo } from './survey/finding.js';
import { groupOf, judgeInstances } from './survey/instances.js';
import { userDataText } from './survey/user-data-text.js';
import { judgeUserData } from './survey/user-data.js';

/**
 * Finds the blockers of an adopted cluster, from the current state of its instances. User data may have changed since the adoption, and runs on
 * every new root volume with the data volume attached. Pure.
 */
export function recheckInstances(
  { name, nodes }: Pick<AdoptedCluster, 'name' | 'nodes'>,
  found: readonly InstanceSurvey[],
  services: readonly AdoptableService[],
): readonly Finding[] {
  const ids = nodes.map(({ instance }) => instance);
  const findings = [
    // A missing root volume is no blocker: the upgrade supplies one.
    ...judgeInstances(
      { by: 'id', ids },
      found.map((one) => ({ ...one, root: one.root ?? 'none' })),
    ),
    ...nodes.flatMap((node) => {
      const instance = found.find(({ id }) => id === node.instance);
      return instance === undefined ? [] : judgeNode(name, node, instance, services);
    }),
  ];
  return findings.filter(({ kind }) => kind === 'refused');
}

function judgeNode(
  cluster: string,
  node: MemberNode,
  instance: InstanceSurvey,
  services: readonly AdoptableService[],
): readonly Finding[] {
  const userData = instance.userData === null ? '' : userDataText(instance.userData);
  const harms = judgeUserData(userData, { data: node.data, mountedAt: node.mount.at }, services);
  const group = groupOf(instance.tags);
  const other: readonly Finding[] =
    group === undefined || group === node.group
      ? []
      : [
          {
            kind: 'refused',
            reason: 'unrecorded-scaling-group',
            says: `the instance joined the Auto Scaling group ${group} after ${cluster} was adopted: the group would replace a node that reboots.`,
            next: `Update the adoption record: moult cluster release ${cluster}, then adopt it again.`,
          },
        ];
  return [...limitTo('upgrade', harms), ...other].map((finding) => ({ ...finding, node: node.name }));
}
