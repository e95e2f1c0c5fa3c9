import type { Held } from '@moult/history-checker/internal';
import { defaultTraffic, processClock, type ReadBack, readBack } from '@moult/operator/internal/traffic';
import type { KvTarget } from '@moult/service';
import { trafficKeyPrefix } from '../clients/start-clients.js';

/** The members' final values, for the traffic's keys and for the preloaded keys. */
export interface ReadEverything {
  readonly traffic: ReadBack;
  readonly loaded: ReadBack;
}

/** Timeouts for reading keys back. A verified member responds in milliseconds; five seconds allow for a busy host. */
const limits = { clock: processClock, deadlineMs: 5_000, catchUpMs: 15_000 };

/** Concurrent readers. Read sequentially through tunnels, a few hundred keys on five members take a minute. */
const readers = 8;

/** Reads every key that the rehearsal wrote below `prefix` from each member's local data. */
export async function readEverything(
  targets: readonly KvTarget[],
  loadedKeys: readonly string[],
  prefix: string,
): Promise<ReadEverything> {
  const keys = Array.from(
    { length: defaultTraffic.keys },
    (_, index) => `${trafficKeyPrefix(prefix)}${String(index).padStart(3, '0')}`,
  );
  return {
    traffic: await readConcurrently(targets, keys),
    loaded: await readConcurrently(targets, loadedKeys),
  };
}

async function readConcurrently(targets: readonly KvTarget[], keys: readonly string[]): Promise<ReadBack> {
  const shares = Array.from({ length: readers }, (_, reader) =>
    keys.filter((_key, index) => index % readers === reader),
  );
  return mergeReadBacks(await Promise.all(shares.map((share) => readBack(targets, share, limits))));
}

/** Merges the values that the concurrent readers got from the members. If any reader failed, the whole result is `unreadable`. Pure. */
function mergeReadBacks(parts: readonly ReadBack[]): ReadBack {
  const members = new Map<string, Map<string, Held>>();
  for (const part of parts) {
    if (part.kind === 'unreadable') return part;
    for (const [member, held] of part.members) {
      const own = members.get(member) ?? new Map<string, Held>();
      for (const [key, value] of held) own.set(key, value);
      members.set(member, own);
    }
  }
  return { kind: 'read', members };
}
