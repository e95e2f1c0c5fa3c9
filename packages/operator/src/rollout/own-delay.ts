/** The interval (ms) at which this process checks that it runs. A check that is late by more than this counts as a stall. */
const checkMs = 100;

/** Measures the time in which this machine could not test the cluster, because it lacked CPU time or was connecting to a member. */
export class OwnDelay implements Disposable {
  #checkedAt = performance.now();
  #stalledMs = 0;
  #connectingMs = 0;
  readonly #timer = setInterval(() => this.read(), checkMs);

  /** Returns the delay (ms) since the last reset. Its two causes may overlap, so only the larger counts. */
  read(): number {
    const now = performance.now();
    const lateMs = now - this.#checkedAt - checkMs;
    if (lateMs > checkMs) this.#stalledMs += lateMs;
    this.#checkedAt = now;
    return Math.max(this.#stalledMs, this.#connectingMs);
  }

  /** Counts the time of `connect` if it succeeds. A failure may be the member's. */
  async measure<Client>(connect: () => Promise<Client>): Promise<Client> {
    const began = performance.now();
    const client = await connect();
    this.#connectingMs += performance.now() - began;
    return client;
  }

  reset(): void {
    this.#checkedAt = performance.now();
    this.#stalledMs = 0;
    this.#connectingMs = 0;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
