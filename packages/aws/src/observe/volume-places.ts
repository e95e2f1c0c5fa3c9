import type { ObservedVolume } from '@moult/rolling-upgrade/internal';

interface Place {
  /** When the volume was last queried, on the run's clock. */
  readonly at: number;
  /** The instance that has the volume; null if it is detached or not visible. */
  readonly instance: string | null;
}

/** A cache of the instance that each of a cluster's data volumes is attached to. */
export class VolumePlaces {
  /** Ordered from the least to the most recently observed. */
  readonly #places: Map<string, Place>;

  constructor(volumes: readonly string[]) {
    this.#places = new Map(volumes.map((id) => [id, { at: -Infinity, instance: null }]));
  }

  /** Records an observation of these volumes, unless a newer one is already recorded. */
  note(
    asked: readonly string[],
    found: readonly Pick<ObservedVolume, 'id' | 'attachment'>[],
    at: number,
  ): void {
    const seen = new Map(found.map(({ id, attachment }) => [id, attachment]));
    for (const id of asked) {
      const before = this.#places.get(id);
      if (before === undefined || before.at > at) continue;
      const attachment = seen.get(id);
      const instance = attachment?.kind === 'attached' ? attachment.instance : null;
      this.#places.delete(id);
      this.#places.set(id, { at, instance });
    }
  }

  /** The `count` least recently observed volumes, excluding those in `without`. */
  longestUnseen(count: number, without: readonly string[]): readonly string[] {
    const others: string[] = [];
    for (const id of this.#places.keys()) {
      if (others.length >= count) break;
      if (!without.includes(id)) others.push(id);
    }
    return others;
  }

  /** When a volume was last queried. */
  seenAt(volume: string): number {
    return this.#places.get(volume)?.at ?? -Infinity;
  }

  /** The instance that a volume was last seen attached to. */
  instanceWith(volume: string): string | null {
    return this.#places.get(volume)?.instance ?? null;
  }
}
