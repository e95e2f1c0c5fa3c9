import { Saves } from '@moult/member-probe';
import type { PostgresClient } from '../client/client.js';
import { orderOn } from '../gather/gather.js';
import type { MemberFacts } from '../gather/seen.js';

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
      const found = await orderOn(client, facts, {}, (one) => this.#passedIn(aboutOf(one)));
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

  #passedIn(about: string): Set<number> {
    const passed = this.#passed.get(about) ?? new Set();
    this.#passed.set(about, passed);
    return passed;
  }
}
