import { adoptedEnvironment, keptSnapshots } from '@moult/aws';
import type { ServiceRules, ServiceSeen } from '@moult/rolling-upgrade';
import type { Account } from './cluster/account.js';
import type { AdoptedCluster } from './cluster/record.js';

/** Warns of each step from a running version to `target` that `rollback` will refuse once all members have made it. Pure. */
export function rollbackCautions(
  { members }: ServiceSeen,
  rules: ServiceRules,
  target: string,
): readonly string[] {
  const running = new Set(
    members.flatMap(({ answer }) => (answer.kind === 'answered' ? [answer.version] : [])),
  );
  return [...running].flatMap((version) => {
    // The service's facts are omitted, because they describe the cluster before the upgrade.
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

/** For a refused rollback: the snapshots of the data volumes that the plan with this hash took, and where the steps are described. */
export async function restoreLines(
  { clients }: Pick<Account, 'clients'>,
  { name, nodes }: AdoptedCluster,
  planHash: string | undefined,
): Promise<readonly string[]> {
  const volumes = nodes.map(({ volume }) => volume);
  const all = await keptSnapshots(clients.ec2Reads, {
    environment: adoptedEnvironment,
    cluster: name,
    volumes,
  });
  const taken = all.filter(({ plan }) => plan === planHash).map(({ node, id }) => `${node} ${id}`);
  return [
    taken.length === 0
      ? 'No snapshot of a data volume is left from the upgrade.'
      : `Snapshots of the data volumes from the upgrade: ${taken.sort().join(', ')}.`,
    'A restore loses the writes since then. Steps: docs/guides/adopt-a-cluster.md, "When rollback is refused".',
  ];
}
