import type { CallOptions } from '@moult/member-probe';
import type { Outcome } from '@moult/rolling-upgrade/internal';
import type { LogicalSlot } from '../client/logical-slots.js';
import type { ClusterSettings } from '../client/patroni.js';
import { matchesDeclaration, readDeclaredSlots } from './declared.js';
import { type CopyVerdict, judgeCopy, type Succession } from './judge-copy.js';

/** The two members of a switchover. */
export interface Handover {
  readonly from: string;
  readonly to: string;
}

/** Reads and changes the copies of logical slots. */
export interface SlotCopies {
  /** Makes sure that no consumer can keep the primary from stopping. */
  prepareStop(node: string, limits: CallOptions): Promise<void>;
  read(handover: Handover, limits: CallOptions): Promise<Succession>;
  /** Decodes a standby's copy up to the position that it has already confirmed, which updates what it needs. */
  decode(node: string, slot: LogicalSlot, limits: CallOptions): Promise<void>;
  /** Drops a standby's copy. Patroni then makes a new one, and restarts the standby for it. */
  drop(node: string, slot: LogicalSlot, limits: CallOptions): Promise<void>;
}

/** The options of a {@link SlotKeeper}. */
export interface SlotKeeperOptions {
  readonly copies: SlotCopies;
  readonly now: () => number;
  /** Whether the slot of this name may be lost. Default: none may. */
  readonly acceptsLoss?: ((name: string) => boolean) | undefined;
}

type Delay = Extract<Outcome, { readonly kind: 'again' }>;

/** How long a switchover waits without progress for the copy of a slot whose loss is accepted (ms). It is half the deadline of the step `hand-over`. */
const acceptedWaitMs = 60_000;

/** Delays a switchover until the new primary could serve the consumers of the declared logical slots. */
export class SlotKeeper {
  readonly #options: SlotKeeperOptions;
  #waiting: { readonly to: string; readonly since: number; readonly missingFiles: number } | null = null;

  constructor(options: SlotKeeperOptions) {
    this.#options = options;
  }

  /** Returns null if the switchover may begin, or else why it must be tried again. `settings` is Patroni's dynamic configuration. */
  async prepare(handover: Handover, settings: ClusterSettings, limits: CallOptions): Promise<Delay | null> {
    await this.#options.copies.prepareStop(handover.from, limits);
    const declared = readDeclaredSlots(settings);
    if (declared.size === 0) return null;
    const succession = await this.#options.copies.read(handover, limits);
    const verdicts: (CopyVerdict & { readonly name: string })[] = [];
    for (const slot of succession.primary.slots)
      if (!slot.isInvalid && matchesDeclaration(slot, declared.get(slot.name)))
        verdicts.push({
          name: slot.name,
          ...(await this.#prepareCopy(handover, slot, { succession, limits })),
        });
    return this.#decideDelay(handover.to, verdicts);
  }

  async #prepareCopy(
    handover: Handover,
    slot: LogicalSlot,
    { succession, limits }: { readonly succession: Succession; readonly limits: CallOptions },
  ): Promise<CopyVerdict> {
    const { copies } = this.#options;
    const first = judgeCopy(slot, succession);
    if (first.kind === 'broken') await copies.drop(handover.to, slot, limits);
    if (first.kind !== 'behind') return first;
    await copies.decode(handover.to, slot, limits);
    // The primary's slot is compared as it was before, because a busy consumer keeps it ahead of every copy.
    const later = await copies.read(handover, limits);
    const verdict = judgeCopy(slot, { ...succession, standby: later.standby });
    if (verdict.kind === 'behind' && isAtRest(slot.name, later)) await copies.drop(handover.to, slot, limits);
    return verdict;
  }

  #decideDelay(to: string, verdicts: readonly (CopyVerdict & { readonly name: string })[]): Delay | null {
    const { now, acceptsLoss = () => false } = this.#options;
    const missingFiles = verdicts.reduce(
      (sum, one) => sum + (one.kind === 'fetching' ? one.missingFiles : 0),
      0,
    );
    const before = this.#waiting?.to === to ? this.#waiting : null;
    const isDownloading = before !== null && missingFiles < before.missingFiles;
    const since = before === null || isDownloading ? now() : before.since;
    const isGivenUp = (name: string): boolean => acceptsLoss(name) && now() - since >= acceptedWaitMs;
    const open = verdicts.flatMap((one) => (one.kind === 'usable' || isGivenUp(one.name) ? [] : [one]));
    const isReady = verdicts.every(({ kind }) => kind === 'usable');
    this.#waiting = isReady ? null : { to, since, missingFiles };
    if (open.length === 0) return null;
    const causes = open.map(
      ({ name, because }) => `the logical slot ${name} is not usable on ${to}: ${because}`,
    );
    const names = open.map(({ name }) => name).filter((name) => !acceptsLoss(name));
    const hint = names.length === 0 ? '' : ` (to lose it instead: --accept-loss ${names.join(',')})`;
    return { kind: 'again', because: causes.join('; ') + hint, ...(isDownloading && { isDownloading }) };
  }
}

/** Patroni advances a copy only while its confirmed position is behind the primary's. */
function isAtRest(name: string, { primary, standby }: Succession): boolean {
  const [own, copy] = [primary, standby].map(
    ({ slots }) => slots.find((one) => one.name === name)?.confirmed,
  );
  return own != null && copy != null && copy >= own;
}
