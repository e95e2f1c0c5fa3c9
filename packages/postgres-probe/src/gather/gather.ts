import type { CallOptions } from '@moult/member-probe';
import { linkedSignal, queryInOrder, reasonOf, reportOf } from '@moult/member-probe/internal';
import type { PostgresClient } from '../client/client.js';
import type { OrderState } from '../client/order.js';
import { positionOf } from './position.js';
import type { ClusterObservation, MemberFacts, MemberReport } from './observation.js';

/** Options of an observation. */
export interface ObservationOptions extends CallOptions {
  /** Returns the current time in milliseconds since the epoch. */
  readonly now: () => number;
  /** `no` skips the check of indexes that were built with other locale versions. Default: `yes`. */
  readonly order?: 'yes' | 'no';
}

/**
 * Queries all members in parallel. A member is reported as unreachable (`silent`) if PostgreSQL or Patroni fails. Rejects only if the
 * signal aborts.
 */
export async function look(
  clients: readonly PostgresClient[],
  options: ObservationOptions,
): Promise<ClusterObservation> {
  const at = options.now();
  const link = linkedSignal(options.signal);
  try {
    const inner = { ...options, signal: link.signal };
    const members = await queryInOrder(
      clients,
      (client) => askMember(client, inner),
      positionOf,
      link.signal,
    );
    return { at, members };
  } finally {
    link.release();
  }
}

function askMember(client: PostgresClient, options: ObservationOptions): Promise<MemberReport> {
  return reportOf(client.label, options, () => readMemberFacts(client, options));
}

/** Queries one member for its own state. */
export async function readMemberFacts(
  client: PostgresClient,
  options: Omit<ObservationOptions, 'now'>,
): Promise<MemberFacts> {
  const [database, patroni, members, settings] = await Promise.all([
    client.status(options),
    client.patroni(options),
    client.members(options),
    client.settings(options),
  ]);
  const facts = { kind: 'answered', database, patroni, members, settings } as const;
  if (options.order === 'no' || database.collations.length === 0) return facts;
  return { ...facts, order: await orderOn(client, facts, options) };
}

/** The base deadline of an index check (ms). Large indexes extend it. */
const orderMs = 600_000;

/**
 * Checks whether indexes built with other locale versions match this member's sort order. `stateOf` makes each database's check
 * resumable.
 */
export function orderOn(
  client: PostgresClient,
  { database: { collations } }: Pick<MemberFacts, 'database'>,
  options: CallOptions,
  stateOf: (one: MemberFacts['database']['collations'][number]) => OrderState = () => ({}),
): Promise<NonNullable<MemberFacts['order']>> {
  return Promise.all(
    collations.map(async (one) => {
      const { database } = one;
      try {
        const more = { ...options, deadlineMs: orderMs, ...stateOf(one) };
        return { database, ...(await client.order(database, more)) };
      } catch (error) {
        options.signal?.throwIfAborted();
        return { database, kind: 'unread', because: reasonOf(error) } as const;
      }
    }),
  );
}
