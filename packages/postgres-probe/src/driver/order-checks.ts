import { Saves } from '@moult/member-probe/internal';
import type { MemberWork } from '@moult/rolling-upgrade/internal';
import type { PostgresClient } from '../client/client.js';
import type { OrderProgress } from '../client/order.js';
import { orderOn } from '../gather/gather.js';
import type { MemberFacts } from '../gather/observation.js';

type Order = NonNullable<MemberFacts['order']>;

/**
 * Checks that indexes are in a member's sort order, once per member and pair of locale versions. A check runs in the background across many
 * health polls, which report the order as unknown meanwhile.
 */
export class OrderChecks {
  readonly #walks = new Saves<Order>();
  readonly #known = new Map<string, Order>();
  /** The indexes that have passed, by member, locale and database, so that an interrupted check can resume. */
  readonly #passed = new Map<string, Set<number>>();
  /** The progress of each member's check by database, and why its last attempt failed. */
  readonly #progress = new Map<string, Map<string, OrderProgress>>();
  readonly #failures = new Map<string, string | undefined>();

  /**
   * Starts the check of a member's index sort order, or waits for the running one. If the signal aborts first, it returns `unread` and the
   * check continues.
   */
  async next(
    client: PostgresClient,
    facts: Pick<MemberFacts, 'database' | 'patroni'>,
    signal: AbortSignal,
  ): Promise<Order> {
    const { collations, version } = facts.database;
    const aboutOf = (what: unknown): string => JSON.stringify([facts.patroni.name, version, what]);
    const about = aboutOf(collations);
    const known = this.#known.get(about);
    if (known !== undefined) return known;
    const walk = async (): Promise<Order> => {
      const { name } = facts.patroni;
      const progress = this.#progress.get(name) ?? new Map<string, OrderProgress>();
      this.#progress.set(name, progress);
      const found = await orderOn(client, facts, {}, (one) => ({
        passed: this.#passedIn(aboutOf(one)),
        onIndex: (now) => progress.set(one.database, now),
      }));
      this.#failures.set(name, found.find((one) => one.kind === 'unread')?.because);
      // Cache the result here, because the check may finish between observations. An `unread` result is retried instead.
      if (found.every(({ kind }) => kind !== 'unread')) this.#known.set(about, found);
      return found;
    };
    const found = await this.#walks.next(about, walk, signal);
    return (
      found ??
      collations.map(
        ({ database }) => ({ database, kind: 'unread', because: 'the check is still running' }) as const,
      )
    );
  }

  /** Measures a member's unfinished check. */
  async measure(node: string, client: PostgresClient): Promise<MemberWork> {
    const all = [...(this.#progress.get(node)?.values() ?? [])];
    const sum = (key: 'checked' | 'total'): string => String(all.reduce((count, one) => count + one[key], 0));
    const [current] = all.flatMap((one) => one.current ?? []);
    const failure = this.#failures.get(node);
    const done = (await client.orderSeconds?.().catch(() => 0)) ?? 0;
    const says = [
      all.length === 0 ? 'listing the indexes' : `${sum('checked')} of ${sum('total')} indexes checked`,
      ...(current === undefined ? [] : [`now ${current} (${String(done)} s of CPU time)`]),
      ...(failure === undefined ? [] : [`last error: ${failure}`]),
    ];
    return { node, task: `index ${sum('checked')}`, done, says: says.join(', ') };
  }

  #passedIn(about: string): Set<number> {
    const passed = this.#passed.get(about) ?? new Set();
    this.#passed.set(about, passed);
    return passed;
  }
}
