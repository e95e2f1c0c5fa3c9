/**
 * Tracks snapshot downloads that outlast one driver call. They continue in the background and a later call collects the result, because a
 * large one would never finish if each call restarted it. A download only reads, so it may outlive the lease.
 */
export class Saves<Verdict> {
  readonly #underWay = new Map<string, Promise<Verdict>>();

  /** Starts or joins a download and returns its result, or null if the signal aborts first. Rejects as `begin` does. */
  async next(name: string, begin: () => Promise<Verdict>, signal: AbortSignal): Promise<Verdict | null> {
    const saving = this.#underWay.get(name) ?? this.#start(name, begin);
    let giveUp = (): void => undefined;
    const given = new Promise<null>((resolve) => {
      giveUp = () => resolve(null);
    });
    if (signal.aborted) giveUp();
    signal.addEventListener('abort', giveUp, { once: true });
    try {
      return await Promise.race([saving, given]);
    } finally {
      signal.removeEventListener('abort', giveUp);
    }
  }

  #start(name: string, begin: () => Promise<Verdict>): Promise<Verdict> {
    const saving = begin().finally(() => this.#underWay.delete(name));
    // Avoid an unhandled rejection if the download fails while no call is waiting for it.
    saving.catch(() => undefined);
    this.#underWay.set(name, saving);
    return saving;
  }
}
