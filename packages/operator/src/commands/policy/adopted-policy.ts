import { adoptedPolicy, type PolicyDocument, withTunnel } from '@moult/aws/internal';
import { partitionOf } from '@moult/cluster-stack/internal';
import { alarmScope } from '../../rollout/checks/runner-checks.js';
import type { Account } from '../../adopted/cluster/account.js';
import { accessParameter } from '../../adopted/cluster/member-access.js';
import { type AdoptedCluster, findOnlyGroup } from '../../adopted/cluster/record.js';
import { loadAdoptableService } from '../../adopted/cluster/services.js';
import { groupsOf } from '../../adopted/group-blockers.js';

/**
 * Returns the least-privilege IAM policy for upgrading the cluster. If `images` is `checked`, it includes the permissions for
 * `check-image`.
 */
export async function buildAdoptedPolicy(
  { id, region, stateBucket, stateBucketOwner, environment, services, checks, via }: Account,
  { name, nodes, unit, service }: AdoptedCluster,
  images: 'checked' | 'unchecked' = 'unchecked',
): Promise<PolicyDocument> {
  const site = { name, unit, nodes };
  const groups = groupsOf({ nodes });
  const { adoption } = await loadAdoptableService(services, service);
  const parameter = accessParameter(adoption.login, environment);
  const place = { partition: partitionOf(region), account: id, region };
  const policy = adoptedPolicy({
    ...place,
    stateBucket,
    stateBucketOwner,
    site,
    groups,
    ...(adoption.replacement !== undefined &&
      findOnlyGroup({ nodes }) !== undefined && { replacesMembers: true }),
    ...alarmScope(checks),
    ...(parameter === undefined ? {} : { parameter }),
    ...(images === 'checked' ? { checksImages: true } : {}),
  });
  return withTunnel(policy, { ...place, via });
}
