import type { Answer, Found, KvTarget, QuorumAnswer, QuorumProbe } from '@moult/service';
import { z } from 'zod';
import type { PostgresPools } from './pools.js';

/** The table that clients of a rehearsal write to. */
export const table = 'rehearsal.keys';

const found = z.tuple([z.object({ value: z.string().nullable(), version: z.string().nullable() })]);

/**
 * PostgreSQL as an application asks it: writes go to whichever member takes them. What a row was changed by last (`xmin`) counts its changes.
 * `member` is asked for its own data alone.
 */
export function postgresTarget(member: string, pools: PostgresPools): KvTarget {
  return {
    member,
    put: async (key, value, signal) => {
      const text = `insert into ${table} (key, value) values ($1, $2) on conflict (key) do update set value = excluded.value`;
      return withResult(await pools.atLeader([text, [key, value]], signal), () => null);
    },
    cas: async (key, value, expected, signal) => {
      const text =
        expected.version === 0
          ? `insert into ${table} (key, value) values ($1, $2) on conflict do nothing returning key`
          : `update ${table} set value = $2 where key = $1 and xmin::text = $3 returning key`;
      const values = expected.version === 0 ? [key, value] : [key, value, String(expected.version)];
      return withResult(await pools.atLeader([text, values], signal), (rows) => rows.length === 1);
    },
    get: async (key, whose, signal) => {
      const row = `(select $1::text as key) asked left join ${table} on ${table}.key = asked.key`;
      const columns = `value, ${table}.xmin::text as version`;
      if (whose === 'own') {
        return withResult(await pools.at(member, [`select ${columns} from ${row}`, [key]], signal), foundIn);
      }
      // It is answered when a standby has the message: a leader that was replaced without knowing it gets no such answer.
      const confirmed = `select ${columns}, pg_logical_emit_message(true, 'read', '') from ${row}`;
      const answer = withResult(await pools.atLeader([confirmed, [key]], signal), foundIn);
      return answer.kind === 'unknown' && !signal.aborted ? { ...answer, kind: 'failed' } : answer;
    },
  };
}

function foundIn(rows: readonly unknown[]): Found {
  const [{ value, version }] = found.parse(rows);
  return { value, version: version === null ? 0 : Number(version) };
}

function withResult<From, To>(answer: Answer<From>, of: (result: From) => To): Answer<To> {
  return answer.kind === 'ok' ? { kind: 'ok', result: of(answer.result) } : answer;
}

/** What a member says of itself in one statement. The timeline of a standby is the one that it receives, or else the one that it has. */
const ownWord = `select
  split_part(current_setting('server_version'), ' ', 1) as version,
  split_part(current_setting('listen_addresses'), ',', 1) as address,
  (case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_lsn() end - '0/0')::float8 as position,
  case when pg_is_in_recovery()
    then greatest((select received_tli from pg_stat_wal_receiver),
      (select min_recovery_end_timeline from pg_control_recovery()), (select timeline_id from pg_control_checkpoint()))
    else ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int end as timeline,
  case when pg_is_in_recovery()
    then (select sender_host from pg_stat_wal_receiver where status = 'streaming')
    else split_part(current_setting('listen_addresses'), ',', 1) end as leader`;

const word = z.tuple([
  z.object({
    version: z.string(),
    address: z.string(),
    position: z.number(),
    timeline: z.number().int(),
    leader: z.string().nullable(),
  }),
]);

/** Of the second that a look has, PostgreSQL may take so much (ms): the vote's answer counts without it. */
const wordMs = 600;

/** What the probes of a cluster have in common. */
export interface PostgresProbeOptions {
  readonly pools: PostgresPools;
  /** Nodes by service address, as members have told them. */
  readonly addresses: Map<string, string>;
}

/**
 * A node asked about the cluster from its own state. `vote` is its member of the store that holds the leader's lock: that one is the voter, and
 * goes on voting while PostgreSQL restarts to follow another leader.
 */
export function postgresQuorumProbe(
  vote: QuorumProbe,
  { pools, addresses }: PostgresProbeOptions,
): QuorumProbe {
  const { node } = vote;
  let last: Omit<QuorumAnswer, 'role' | 'configuration'> | null = null;
  return {
    node,
    look: async (signal) => {
      // The first word is waited for: it takes a connection, and there is none to stand in for it.
      const soon = last === null ? signal : AbortSignal.any([signal, AbortSignal.timeout(wordMs)]);
      const [voted, said] = await Promise.all([vote.look(signal), pools.at(node, [ownWord], soon)]);
      if (voted.kind !== 'ok') return voted;
      if (said.kind === 'ok') {
        const [{ version, address, position, timeline, leader }] = word.parse(said.result);
        addresses.set(address, node);
        const led = leader === null ? null : (addresses.get(leader) ?? null);
        last = { term: timeline, leader: led, lastIndex: position, version, spoken: null };
      } else if (last !== null) last = { ...last, leader: null };
      if (last === null) return said as Exclude<typeof said, { readonly kind: 'ok' }>;
      const { role, configuration, leader } = voted.result;
      return { kind: 'ok', result: { ...last, role, configuration, votes: leader !== null } };
    },
  };
}
