import { runWithDeadline, sleepOn, type TrafficClock } from '@moult/operator/internal/traffic';
import type { Answer } from '@moult/service';
import type { Request } from './expected-data.js';
import type { ApplicationClient } from './ports.js';

/** The pause (ms) between two requests. Every check reads all keys from every replica, so the application writes slowly. */
const everyMs = 200;

/** The application sends its next request after this time (ms) without an answer. A later acknowledgement still counts. */
const requestMs = 5_000;

/** One of this many requests is a delete. */
const requestsPerDelete = 4;

/** Writes and deletes keys, one at a time, through a client that it keeps until it is restarted. */
export class Application implements AsyncDisposable {
  readonly #clock: TrafficClock;
  readonly #prefix: string;
  readonly #requests: Request[] = [];
  /** The acknowledged puts whose keys no delete was sent for, oldest first. */
  readonly #stored: { readonly key: string; readonly at: number }[] = [];
  #client: ApplicationClient | null = null;
  #sending: Promise<void> = Promise.resolve();
  /** The reason of the last request that was not acknowledged. */
  lastFailure: string | null = null;
  /** Only keys that were acknowledged before this time are deleted. */
  deletableBefore: number = Number.POSITIVE_INFINITY;

  constructor(clock: TrafficClock, prefix: string) {
    this.#clock = clock;
    this.#prefix = prefix;
  }

  /** All requests so far, in the order in which they began. */
  get requests(): readonly Request[] {
    return this.#requests;
  }

  /** The kinds of request that the current client supports. */
  get kinds(): readonly Request['kind'][] {
    return this.#client?.delete === undefined ? ['put'] : ['put', 'delete'];
  }

  /** Closes the current client, if there is one, and continues with a new one. */
  async start(connect: () => Promise<ApplicationClient>): Promise<void> {
    await this[Symbol.asyncDispose]();
    this.#client = await connect();
    this.#sending = this.#keepSending(this.#client);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const client = this.#client;
    this.#client = null;
    await this.#sending;
    await client?.[Symbol.asyncDispose]();
  }

  async #keepSending(client: ApplicationClient): Promise<void> {
    while (this.#client === client) {
      const answer = await runWithDeadline(this.#clock, requestMs, (signal) => this.#send(client, signal));
      if (answer.kind !== 'ok')
        this.lastFailure = [answer.because, client.describe?.() ?? []].flat().join('; ');
      await sleepOn(this.#clock, everyMs);
    }
  }

  /** Safety rule: no request is repeated, because a put with an unknown outcome could take effect after the key's delete. */
  async #send(client: ApplicationClient, signal: AbortSignal): Promise<Answer<null>> {
    const number = this.#requests.length;
    const remove = number % requestsPerDelete === 0 ? client.delete : undefined;
    const old = remove === undefined ? undefined : this.#takeOldKey();
    const request: Request =
      old === undefined
        ? { kind: 'put', key: `${this.#prefix}${String(number).padStart(7, '0')}`, start: this.#clock.now() }
        : { kind: 'delete', key: old, start: this.#clock.now() };
    this.#requests.push(request);
    const answer = await (old === undefined || remove === undefined ? client.put : remove)(
      request.key,
      signal,
    );
    if (answer.kind !== 'ok') return answer;
    this.#requests[number] = { ...request, acknowledgedAt: this.#clock.now() };
    if (request.kind === 'put') this.#stored.push({ key: request.key, at: this.#clock.now() });
    return answer;
  }

  /** An old key is also on a member that is out, which can then bring it back. */
  #takeOldKey(): string | undefined {
    const { length } = this.#stored.filter(({ at }) => at < this.deletableBefore);
    return length === 0 ? undefined : this.#stored.splice(length >> 1, 1)[0]?.key;
  }
}
