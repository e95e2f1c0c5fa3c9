import { setTimeout as sleep } from 'node:timers/promises';
import { etcdMember, type ObservedCluster } from '@moult/cli';
import type { Laboratory } from '@moult/laboratory';

type Member = Awaited<ReturnType<typeof etcdMember>>;

/** Between two writes (ms). */
const paceMs = 200;

/** A client that writes all the while, over a connection of its own; when that breaks it reads its certificates anew. */
export class OwnClient {
  /** What a member has acknowledged. */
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

  /** Ends when the write in hand has. */
  async stop(): Promise<void> {
    this.#end.abort();
    await this.#work;
  }

  /** Acknowledged writes that a member does not have in its own data: `own/7 on etcd-1`. */
  async lost(): Promise<readonly string[]> {
    await using opened: ObservedCluster = await this.#lab.openForObservation();
    const perNode = opened.reach.nodes.map(async (node) => {
      const { entries } = await (await etcdMember(opened.reach, node)).readPrefix('own/', 'serializable');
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
      // The next node each time: the one before may be the one that is out.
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
      // A write that was not acknowledged may be there: its key is not used again.
      at += 1;
    }
  }

  async #connected(turn: number, work: (member: Member) => Promise<void>): Promise<void> {
    await using opened: ObservedCluster = await this.#lab.openForObservation();
    const { nodes } = opened.reach;
    await work(await etcdMember(opened.reach, nodes[turn % nodes.length] ?? ''));
  }
}
