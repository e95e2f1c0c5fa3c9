import type { CallOptions } from '@moult/member-probe';
import type { Outcome } from '@moult/rolling-upgrade/internal';
import type { CachedBlocks } from '../client/buffer-cache.js';
import type { PostgresClient } from '../client/client.js';

/** The options of a {@link CacheWarmer}. */
export interface CacheWarmerOptions {
  readonly now: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  /** False for an adopted cluster, where only the extensions that its owner has created are used. */
  readonly mayInstall: boolean;
}

/** The two members of a switchover. `term` is the primary's timeline. */
export interface WarmedHandover {
  readonly primary: PostgresClient;
  readonly successor: () => Promise<PostgresClient>;
  readonly to: string;
  readonly term: number;
}

interface Batch {
  readonly database: string;
  readonly blocks: CachedBlocks[];
  count: number;
}

interface Warming extends Pick<WarmedHandover, 'term' | 'to'> {
  readonly until: number;
  readonly batches: readonly Batch[];
  readonly installed: Set<string>;
  next: number;
}

type Delay = Extract<Outcome, { readonly kind: 'again' }>;

/** How long a switchover waits for the cache (ms). It is half the deadline of the step `hand-over`. */
const limitMs = 60_000;

/** 64 MiB/s, or half the throughput of a default volume. Commits wait for the successor's volume, so warming must not saturate it. */
const blocksPerMs = 8.192;

/** The size of one query, 32 MiB. Its locks can hold up the successor's replay until it ends. */
const batchBlocks = 4_096;

/** After this long (ms), a call returns, so that the switchover itself has the time of a call and a recent observation. */
const sliceMs = 3_000;

/** The deadline of one query (ms). It keeps a slice within the driver's timeout. */
const queryMs = 8_000;

/** A primary that takes longer for a commit (ms) counts as stalled. */
const commitMs = 3_000;

/** Groups blocks into queries, each for one database, and keeps the most used ones first. Pure. */
function groupIntoBatches(listed: readonly CachedBlocks[]): readonly Batch[] {
  const batches: Batch[] = [];
  const open = new Map<string, Batch>();
  for (const blocks of listed) {
    const { database } = blocks;
    let batch = open.get(database);
    if (batch === undefined || batch.count + blocks.count > batchBlocks) {
      batch = { database, blocks: [], count: 0 };
      open.set(database, batch);
      batches.push(batch);
    }
    batch.blocks.push(blocks);
    batch.count += blocks.count;
  }
  return batches;
}

/** Reads the primary's most used blocks into the successor's cache before a switchover. No failure of it prevents the switchover. */
export class CacheWarmer {
  readonly #options: CacheWarmerOptions;
  #warming: Warming | null = null;

  constructor(options: CacheWarmerOptions) {
    this.#options = options;
  }

  /** Warms for some seconds. Returns null if the switchover may begin, or else why it must be tried again. */
  async prepare(handover: WarmedHandover, limits: CallOptions): Promise<Delay | null> {
    const { now } = this.#options;
    const { to, term, primary } = handover;
    const begun = now();
    const known = this.#warming?.to === to && this.#warming.term === term ? this.#warming : null;
    const isOpen = ({ next, batches, until }: Warming): boolean => next < batches.length && now() < until;
    if ((known !== null && !isOpen(known)) || !(await this.#canCommit(primary, limits))) return null;
    const warming = known ?? {
      to,
      term,
      until: begun + limitMs,
      batches: await this.#listBatches(primary, limits).catch(() => []),
      installed: new Set<string>(),
      next: 0,
    };
    this.#warming = warming;
    while (isOpen(warming) && now() - begun < sliceMs) await this.#loadNext(warming, handover, limits);
    if (now() - begun < sliceMs) return null;
    return { kind: 'again', because: `warming the cache of ${to}`, isDownloading: true };
  }

  /** Safety rule: a primary that cannot commit is left at once, because writes are unavailable until then. */
  #canCommit(primary: PostgresClient, limits: CallOptions): Promise<boolean> {
    if (primary.cache === undefined) return Promise.resolve(false);
    const write = { key: 'moult/switchover', value: String(this.#options.now()) };
    return primary.writeKey(write, { ...limits, deadlineMs: commitMs }).then(
      () => true,
      () => false,
    );
  }

  async #listBatches(primary: PostgresClient, limits: CallOptions): Promise<readonly Batch[]> {
    const cache = primary.cache?.({ ...limits, deadlineMs: queryMs });
    if (this.#options.mayInstall) await cache?.install('pg_buffercache');
    return groupIntoBatches((await cache?.list(Math.round(limitMs * blocksPerMs))) ?? []);
  }

  async #loadNext(warming: Warming, handover: WarmedHandover, limits: CallOptions): Promise<void> {
    const { now, sleep, mayInstall } = this.#options;
    const batch = warming.batches[warming.next];
    warming.next += 1;
    if (batch === undefined) return;
    const options = { ...limits, deadlineMs: queryMs };
    const due = now() + batch.count / blocksPerMs;
    try {
      if (mayInstall && !warming.installed.has(batch.database)) {
        warming.installed.add(batch.database);
        await handover.primary.cache?.(options).install('pg_prewarm', batch.database);
      }
      await (await handover.successor()).cache?.(options).load(batch.database, batch.blocks);
    } catch {
      // A table or a database may be locked or dropped meanwhile. Its blocks are then read when a query needs them.
    }
    await sleep(Math.max(0, due - now()));
  }
}
