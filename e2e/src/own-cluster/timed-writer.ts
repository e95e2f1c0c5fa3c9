import { setTimeout as sleep } from 'node:timers/promises';
import { clusterValues } from '@moult/operator/internal';
import { type ClusterConnection, requireCapability, type ServiceDefinition } from '@moult/service';

/** The longest time (s) between `from` and `to` without one of these ascending times (ms). Pure. */
export function findLongestPause(acknowledged: readonly number[], from: number, to: number): number {
  const times = [from, ...acknowledged.filter((at) => at > from && at < to), to];
  return Math.max(...times.map((at, index) => at - (times[index - 1] ?? at))) / 1_000;
}

/** Writes keys through every member at once, so that a member that hangs delays no other, and records when they were acknowledged. */
export class TimedWriter implements AsyncDisposable {
  readonly #service: ServiceDefinition;
  readonly #connection: ClusterConnection;
  readonly #everyMs: number;
  readonly #stopping = new AbortController();
  readonly #acknowledged = new Map<string, number>();
  readonly #loops: Promise<unknown>;

  constructor(service: ServiceDefinition, connection: ClusterConnection, everyMs = 500) {
    this.#service = service;
    this.#connection = connection;
    this.#everyMs = everyMs;
    this.#loops = Promise.all(connection.nodes.map((node) => this.#writeThrough(node)));
  }

  /** The number of acknowledged writes. */
  get count(): number {
    return this.#acknowledged.size;
  }

  /** The longest time (s) without an acknowledged write, from `since` (ms since the epoch) until now. */
  findLongestPause(since: number): number {
    return findLongestPause([...this.#acknowledged.values()], since, Date.now());
  }

  /** Returns `KEY on NODE` for each acknowledged write that a member lacks. */
  listMissing(): Promise<readonly string[]> {
    const values = new Map([...this.#acknowledged.keys()].map((key) => [key, 'kept']));
    return clusterValues(this.#service, this.#connection).missing(values);
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#loops;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #writeThrough(node: string): Promise<void> {
    const write = async (): Promise<void> => {
      const key = `moult/stall/${node}/${String(Date.now())}`;
      const member = await requireCapability(this.#service, 'keyValue')(this.#connection, node);
      await member.write(key, 'kept');
      this.#acknowledged.set(key, Date.now());
    };
    while (!this.#stopping.signal.aborted) await Promise.allSettled([write(), sleep(this.#everyMs)]);
  }
}
