import { adoptedPolicy, type PolicyDocument } from '@moult/aws';
import { partitionOf } from '@moult/cluster-stack';
import type { Account } from './cluster/account.js';
import { accessParameter } from './cluster/member-access.js';
import type { AdoptedCluster } from './cluster/record.js';

/** The least that whoever upgrades the cluster must be allowed. `images`: whether they try images with `check-image`, too. */
export function policyFor(
  { id, region, stateBucket, environment }: Account,
  { name, nodes, unit, service }: AdoptedCluster,
  images: 'checked' | 'unchecked' = 'unchecked',
): PolicyDocument {
  const site = { name, unit, nodes };
  const groups = [...new Set(nodes.flatMap(({ group }) => group ?? []))];
  const parameter = accessParameter(service, environment);
  return adoptedPolicy({
    partition: partitionOf(region),
    account: id,
    region,
    stateBucket,
    site,
    groups,
    ...(parameter === undefined ? {} : { parameter }),
    ...(images === 'checked' ? { checksImages: true } : {}),
  });
}
