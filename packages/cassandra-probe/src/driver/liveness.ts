import type { CallOptions } from '@moult/member-probe';
import { anyRow, type CqlMember, levels } from '../client/member.js';
import { codes, hasCode } from '../client/refusal.js';
import type { Ring } from '../client/ring.js';
import { replicasByRange } from './placement.js';

/** A test read that shows whether certain nodes are up: a token of the keyspace `system_traces`, and the replicas that store it. */
export interface Probe {
  readonly token: bigint;
  readonly replicas: readonly string[];
}

/** The consistency levels that need an exact number of replicas, indexed by that number. */
const exactly = [undefined, levels.one, levels.two, levels.three] as const;

/** Builds one test read for each distinct replica set of `system_traces`, a keyspace that every cluster has. */
export function probesOf({ entries, keyspaces }: Ring): readonly Probe[] {
  const replicas = replicasByRange(entries, keyspaces.get('system_traces') ?? {});
  const probes = entries.map(({ token }, at) => ({ token, replicas: replicas[at]?.flat() ?? [] }));
  return [...new Map(probes.map((probe) => [probe.replicas.toSorted().join(), probe])).values()];
}

/**
 * The nodes among `candidates` that a member's failure detector considers up. No system table shows that, but a coordinator answers
 * `Unavailable` unless it considers enough replicas up. So each probe reads one token at a consistency level that needs all of its
 * candidate replicas.
 */
export async function listLivePeers(
  member: Pick<CqlMember, 'node' | 'run'>,
  { probes: all, candidates }: { readonly probes: readonly Probe[]; readonly candidates: readonly string[] },
  limits: CallOptions,
): Promise<ReadonlySet<string>> {
  const up = new Set([member.node]);
  // Prefer test reads whose replicas are all among the nodes being checked (`candidates`). Another replica could answer in place of a
  // candidate that is down, so other reads are only a fallback.
  const exact = all.filter(({ replicas }) => replicas.every((node) => candidates.includes(node)));
  const covered = new Set(exact.flatMap(({ replicas }) => replicas));
  const uncovered = candidates.filter((node) => !covered.has(node));
  const probes = all.filter(
    (probe) => exact.includes(probe) || probe.replicas.some((node) => uncovered.includes(node)),
  );
  const send = async ({ token, replicas }: Probe): Promise<void> => {
    const expected = replicas.filter((node) => candidates.includes(node));
    const cql = `SELECT session_id FROM system_traces.sessions WHERE token(session_id) = ${String(token)} LIMIT 1`;
    try {
      await member.run(
        { name: 'liveness', cql, level: exactly[expected.length] ?? levels.all, row: anyRow },
        limits,
      );
      for (const node of expected)
        if (expected.length === replicas.length || !covered.has(node)) up.add(node);
    } catch (error) {
      if (hasCode(error, codes.unauthorized)) throw error;
    }
  };
  // A test read fails if any one of its replicas is down. Its other replicas are therefore tested again in a second round, with other
  // reads.
  const first = covering(
    probes,
    candidates.filter((node) => node !== member.node),
  );
  await Promise.all(first.map(send));
  const unseen = candidates.filter((node) => !up.has(node));
  await Promise.all(
    covering(
      probes.filter((probe) => !first.includes(probe)),
      unseen,
    ).map(send),
  );
  return up;
}

/** Picks a small set of test reads whose replicas together include all of `nodes`. */
function covering(probes: readonly Probe[], nodes: readonly string[]): readonly Probe[] {
  const open = new Set(nodes);
  return probes.filter(({ replicas }) => replicas.filter((node) => open.delete(node)).length > 0);
}
