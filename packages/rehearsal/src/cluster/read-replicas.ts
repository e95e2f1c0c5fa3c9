import { setTimeout as sleep } from 'node:timers/promises';
import type { ReadBack } from '@moult/operator/internal/traffic';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { findUnderReplicatedKeys } from '../checks/replicas.js';

/** Retries for reading the replicas. A replica that timed out gets the write later from its coordinator, which takes up to half a minute. */
const polling = { tries: 12, everyMs: 5_000 };

/** The copies of the rehearsal's keys. */
export interface Copies {
  readonly nodes: readonly string[];
  /** How many of the nodes hold each key. */
  readonly factor: number;
  readonly copyOf: (node: string) => Promise<ReadonlyMap<string, string>>;
}

/** Reads every node's own copy, until each of `values` is on all of its replicas or the time is up. */
export async function readReplicas(
  { nodes, copyOf, factor }: Copies,
  values: ReadonlyMap<string, string>,
): Promise<ReadBack> {
  for (let tries = 1; ; tries += 1) {
    const members = new Map<string, Map<string, { value: string }>>();
    for (const member of nodes) {
      const copy = await copyOf(member).catch(errorMessage);
      if (typeof copy === 'string') return { kind: 'unreadable', member, key: 'its copy', because: copy };
      members.set(member, new Map([...copy].map(([key, value]) => [key, { value }])));
    }
    if (tries === polling.tries || findUnderReplicatedKeys(values, members, factor).length === 0)
      return { kind: 'read', members };
    await sleep(polling.everyMs);
  }
}
