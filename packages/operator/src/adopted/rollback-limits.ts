import { adoptedEnvironment, listKeptSnapshots } from '@moult/aws/internal';
import type { ServiceRules } from '@moult/rolling-upgrade';
import type { ObservedService } from '@moult/rolling-upgrade/internal';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';

/** Returns a warning for each running version that `rollback` can no longer restore after the upgrade to `target`. Pure. */
export function rollbackCautions(
  { members }: ObservedService,
  rules: ServiceRules,
  target: string,
): readonly string[] {
  const running = new Set(
    members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : [])),
  );
  return [...running].flatMap((version) => {
    // The rollback rules get no observed facts about the service, because those describe the cluster before the upgrade.
    if (
      version === target ||
      rules.wayBack({ from: target, to: version, spread: 'upgraded' }).kind === 'allowed'
    )
      return [];
    const isEverPossible = rules.wayBack({ from: target, to: version, spread: 'mixed' }).kind === 'allowed';
    const when = isEverPossible ? 'every member runs' : 'a member has run';
    return [`Rollback to ${version} is not possible once ${when} ${target}.`];
  });
}

/**
 * Returns the advice for a refused rollback: the data volume snapshots that the plan with this hash took, and a link to the restore
 * procedure.
 */
export async function restoreLines(
  { clients }: Pick<Account, 'clients'>,
  { name, nodes }: AdoptedCluster,
  planHash: string | undefined,
): Promise<readonly string[]> {
  const volumes = nodes.map(({ volume }) => volume);
  const all = await listKeptSnapshots(clients.ec2Reads, {
    environment: adoptedEnvironment,
    cluster: name,
    volumes,
  });
  const taken = all.filter(({ plan }) => plan === planHash).map(({ node, id }) => `${node} ${id}`);
  return [
    taken.length === 0
      ? 'No snapshot of a data volume is left from the upgrade.'
      : `Snapshots of the data volumes from the upgrade: ${taken.sort().join(', ')}.`,
    'A restore loses the writes since then. Steps: docs/guides/upgrade-an-adopted-cluster.md, "When rollback is refused".',
  ];
}
