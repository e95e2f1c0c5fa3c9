import { findOnlyGroup, type MemberNode } from '../cluster/record.js';
import type { AdoptableService } from '../cluster/services.js';
import type { Finding } from './finding.js';

/** The finding that offers the strategy `group`, if one Auto Scaling group has all nodes and the service can replace its members. Pure. */
export function offerGroup({ adoption }: AdoptableService, nodes: readonly MemberNode[]): readonly Finding[] {
  const group = findOnlyGroup({ nodes });
  if (adoption.replacement === undefined || group === undefined) return [];
  const says = `the Auto Scaling group ${group} can launch a successor for each member.`;
  return [{ kind: 'fact', strategies: ['group'], says }];
}

/** Whether {@link offerGroup} has offered the strategy. Pure. */
export function isGroupOffered(findings: readonly Finding[]): boolean {
  return findings.some(({ kind, strategies }) => kind === 'fact' && strategies?.includes('group') === true);
}
