import { setTimeout as sleep } from 'node:timers/promises';
import { connectToEtcd } from '@moult/etcd-probe/internal';
import type { Laboratory } from '@moult/laboratory';
import type { ObservedCluster } from '@moult/operator/internal';

type Member = Awaited<ReturnType<typeof connectToEtcd>>;

/** Interval between writes (ms). */
const paceMs = 200;

/** A client that writes continuously over its own connection, and reloads its certificates when it reconnects. */
export class OwnClient {
  /** The acknowledged writes, by key. */
  readonly acknowledged: Map<string, string> = new Map<string, string>();
  /** The longest time between two acknowledged writes (ms). */
  longestPauseMs = 0;
  readonly #lab: Laboratory;
  readonly #end = new AbortController();
  readonly #work: Promise<void>;

  constructor(lab: Laboratory) {
    this.#lab = lab;
    this.#work = this.#write();
  }

  /** Stops after the current write. */
  async stop(): Promise<void> {
    this.#end.abort();
    await this.#work;
  }

  /** Acknowledged writes that a member does not have in its own data: `own/7 on etcd-1`. */
  async lost(): Promise<readonly string[]> {
    await using opened: ObservedCluster = await this.#lab.openForObservation();
    const perNode = opened.reach.nodes.map(async (node) => {
      const { entries } = await (await connectToEtcd(opened.reach, node)).readPrefix('own/', 'serializable');
      const found = new Map(entries.map(({ key, value }) => [key, Buffer.from(value).toString('utf8')]));
      return [...this.acknowledged].flatMap(([key, value]) =>
        found.get(key) === value ? [] : [`${key} on ${node}`],
      );
    });
    return (await Promise.all(perNode)).flat();
  }

  async #write(): Promise<void> {
    let last = Date.now();
    for (let at = 0; !this.#end.signal.aborted;) {
      // Reconnect to the next node, because the previous one may be down.
      await this.#connected(at, async (member) => {
        while (!this.#end.signal.aborted) {
          const [key, value] = [`own/${String(at)}`, `value ${String(at)}`];
          await member.writeKey({ key, value }, { deadlineMs: 2_000 });
          this.acknowledged.set(key, value);
          this.longestPauseMs = Math.max(this.longestPauseMs, Date.now() - last);
          last = Date.now();
          at += 1;
          await sleep(paceMs);
        }
      }).catch(() => undefined);
      // An unacknowledged write may have been applied, so its key is not reused.
      at += 1;
    }
  }

  async #connected(turn: number, work: (member: Member) => Promise<void>): Promise<void> {
    await using opened: ObservedCluster = await this.#lab.openForObservation();
    const { nodes } = opened.reach;
    await work(await connectToEtcd(opened.reach, nodes[turn % nodes.length] ?? ''));
  }
}
