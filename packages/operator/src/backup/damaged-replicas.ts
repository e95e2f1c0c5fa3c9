import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { openObservedCluster } from '../provisioned/rollout/open-run.js';
import type { ClusterSession } from '../provisioned/session/cluster-session.js';

/** The damaged parts of each node's data. */
export type Damage = ReadonlyMap<string, readonly string[]>;

/** The deadline for reading a member's data (ms). The check has the lowest priority, and a volume can hold many TiB. */
const checkMs = 24 * 3_600_000;

/**
 * Checks every member's files against their digests, and returns the warnings for a backup. It needs no lease, because it changes no data.
 * Safety rule: it never rejects, because a backup with a damaged replica is better than none.
 */
export async function checkReplicas(
  session: ClusterSession,
  stack: ClusterDescription,
): Promise<readonly string[]> {
  const { digests } = session.release.service.backup ?? {};
  if (digests === undefined) return [];
  session.say("checking the digests of every node's files");
  await using opened = await openObservedCluster(session, stack);
  const checks = stack.nodes.map(({ name }) =>
    digests.checkMember(opened.reach, name, checkMs).then(
      (parts) =>
        parts.length === 0
          ? []
          : `${name} has damaged data in ${parts.join(', ')}, and so has this backup. Rebuild the node, and take another: ${session.hints.other('replace', `${name} --rebuild`).text}`,
      (error: unknown) => `the files of ${name} were not checked: ${errorMessage(error)}`,
    ),
  );
  const { first: signal } = session.interrupts;
  const interrupted = new Promise<readonly string[]>((resolve) => {
    signal.addEventListener('abort', () => resolve([]), { once: true });
  });
  return (await Promise.race([Promise.all(checks), interrupted])).flat();
}

/** Safety rule: a node's part is rebuilt only if it is intact on every other node, or the last readable rows could be dropped. Pure. */
export function selectRebuilt(damage: Damage, node: string): readonly string[] {
  const others = [...damage].flatMap(([name, parts]) => (name === node ? [] : parts));
  return (damage.get(node) ?? []).filter((part) => !others.includes(part));
}

/** Says what a restore does with each damaged replica. Pure. */
export function describeDamage(damage: Damage): readonly string[] {
  return [...damage].flatMap(([node, parts]) => {
    const rebuilt = selectRebuilt(damage, node);
    const kept = parts.filter((part) => !rebuilt.includes(part));
    return [
      rebuilt.length === 0
        ? []
        : `the snapshot of ${node} is damaged in ${rebuilt.join(', ')}, which it copies from the other replicas`,
      kept.length === 0
        ? []
        : `warning: ${node} loads ${kept.join(', ')} although it is damaged, because another replica of it is too`,
    ].flat();
  });
}
