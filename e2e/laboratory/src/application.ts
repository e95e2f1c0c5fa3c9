import { setTimeout as sleep } from 'node:timers/promises';
import type { ClusterConnection } from '@moult/service';
import type { Laboratory } from './laboratory.js';

/**
 * Writes one key through a node's member, using only an application's issued credentials. Returns `written` or the refusal's message.
 * Rejects if the member is unreachable.
 */
export type WriteKey = (
  reach: ClusterConnection,
  at: { readonly node: string; readonly key: string },
) => Promise<string>;

/** Interval between writes (ms). */
const pauseMs = 200;

/** An application of a cluster, which writes while a test changes the cluster. */
export class Application {
  /** Keys that a member has acknowledged. */
  readonly acknowledged: string[] = [];
  /** The messages of refused writes. An unreachable member is not a refusal. */
  readonly refusals: Set<string> = new Set<string>();
  readonly #lab: Laboratory;
  readonly #write: WriteKey;
  readonly #end = new AbortController();
  #work: Promise<void> = Promise.resolve();

  constructor(lab: Laboratory, write: WriteKey) {
    this.#lab = lab;
    this.#write = write;
  }

  /** Writes a key to a member (default: the first), and returns its response. Rejects if it is unreachable. */
  async put(key: string, named?: string): Promise<string> {
    await using opened = await this.#lab.openForObservation();
    const [first = ''] = opened.reach.nodes;
    return await this.#write(opened.reach, { node: named ?? first, key });
  }

  /** Starts writing keys below a prefix, one after the other, to any member that accepts them. */
  begin(prefix: string): void {
    this.#work = this.#writeAll(prefix);
  }

  async stop(): Promise<void> {
    this.#end.abort();
    await this.#work;
  }

  async #writeAll(prefix: string): Promise<void> {
    for (let at = 0; !this.#end.signal.aborted;) {
      await using opened = await this.#lab.openForObservation();
      const { nodes } = opened.reach;
      const node = nodes[at % nodes.length] ?? '';
      let said: string | null;
      do {
        const key = `${prefix}${String(at)}`;
        said = await this.#write(opened.reach, { node, key }).catch(() => null);
        if (said === 'written') this.acknowledged.push(key);
        else if (said !== null) this.refusals.add(said);
        at += 1;
        await sleep(pauseMs, undefined, { signal: this.#end.signal }).catch(() => (said = null));
      } while (said === 'written');
    }
  }
}
