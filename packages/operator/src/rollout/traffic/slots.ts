/** The settings of the traffic generator. Times are in milliseconds. */
export interface TrafficSettings {
  readonly seed: number;
  /** The key prefix. Each run has its own, so that no key exists at the start. */
  readonly prefix: string;
  readonly keys: number;
  /** Every write has a key of its own, and none is a compare-and-set. For a service that is not linearizable. */
  readonly writesOnce?: boolean;
  /** False for a service that has no compare-and-set. */
  readonly hasCompareAndSet?: boolean;
  /** The number of clients that avoid members being replaced, and of clients that use every member. */
  readonly clients: { readonly inPlace: number; readonly all: number };
  /** Interval between writes, across all clients. */
  readonly writeEveryMs: number;
  /** Interval between consistent reads, across all clients. */
  readonly readEveryMs: number;
  /**
   * The minimum rate of sent writes. If it is missed over any span as long as the allowed write pause, an outage could go unnoticed, so the
   * rehearsal has no verdict.
   */
  readonly minimumPerSecond: number;
  readonly deadlineMs: number;
  /** The traffic stops after this time, even if the caller never stops it. */
  readonly longestMs: number;
  /** The traffic stops after this many operations, because all are kept in memory. */
  readonly mostOperations: number;
}

/**
 * 40 writes and 20 reads a second on 50 keys: enough to detect a 100 ms outage, and light enough for two shared CPUs and a tunnel. A
 * verdict requires half of the planned writes to be sent.
 */
export const defaultTraffic: Omit<TrafficSettings, 'seed' | 'prefix'> = {
  keys: 50,
  clients: { inPlace: 3, all: 3 },
  writeEveryMs: 25,
  readEveryMs: 50,
  minimumPerSecond: 20,
  deadlineMs: 1_000,
  longestMs: 3_600_000,
  mostOperations: 250_000,
};

/** A group of clients: `in-place` avoids members that are being replaced, and `all` uses every member. */
export type GroupName = 'in-place' | 'all';

/** A client and its group. */
interface Client {
  readonly name: string;
  readonly group: GroupName;
}

/** One scheduled operation. */
export interface Slot {
  readonly number: number;
  /** How many operations of this type (read or write) this client was given before. */
  readonly turn: number;
  readonly kind: 'read' | 'write' | 'compare-and-set';
  readonly client: Client;
  readonly key: string;
  /** A value that no other operation of the run writes. */
  readonly value: string;
}

/** The clients of a run. */
function clientsOf({ clients }: Pick<TrafficSettings, 'clients'>): readonly Client[] {
  const named = (group: GroupName, count: number): readonly Client[] =>
    Array.from({ length: count }, (_, index) => ({ name: `${group}-${String(index + 1)}`, group }));
  return [...named('in-place', clients.inPlace), ...named('all', clients.all)];
}

/** Every third write is a compare-and-set: enough to detect lost updates, while most writes stay plain. */
const casEvery = 3;

/** Builds the n-th scheduled write or read of the test traffic. It depends only on the settings and their seed. */
export function buildSlot(settings: TrafficSettings, track: 'read' | 'write', number: number): Slot {
  const clients = clientsOf(settings);
  const client = clients[number % clients.length];
  if (client === undefined) throw new Error('generating traffic requires at least one client');
  const isOnce = settings.writesOnce === true && track === 'write';
  const key = isOnce
    ? number
    : Math.floor(scatter(settings.seed + (track === 'read' ? 1 : 0), number) * settings.keys);
  // Choose the kind of write by the number of full rounds through all clients, so that every client does every kind.
  const turn = Math.floor(number / clients.length);
  const mayCompare = track === 'write' && !isOnce && settings.hasCompareAndSet !== false;
  const kind = mayCompare && turn % casEvery === casEvery - 1 ? 'compare-and-set' : track;
  return {
    number,
    turn,
    kind,
    client,
    key: formatKey(settings.prefix, key),
    value: `${client.name}/${String(number)}`,
  };
}

/** The name of the n-th key below a prefix. */
export function formatKey(prefix: string, number: number): string {
  return `${prefix}${String(number).padStart(3, '0')}`;
}

/** Hashes two numbers to [0, 1) with the finalizer of MurmurHash3 (public domain). */
function scatter(seed: number, number: number): number {
  let mixed = (Math.imul(seed, 0x9e3779b1) ^ number) >>> 0;
  mixed = Math.imul(mixed ^ (mixed >>> 16), 0x85ebca6b);
  mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
  return ((mixed ^ (mixed >>> 16)) >>> 0) / 4_294_967_296;
}
