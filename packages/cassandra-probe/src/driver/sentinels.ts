import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import { anyRow, asText, type CqlMember } from '../client/member.js';
import type { Ring } from '../client/ring.js';
import { sentinelKeyspace } from '../client/schema.js';
import { ownerOf } from './placement.js';

const table = `${sentinelKeyspace}.sentinels`;

const batch = 100;

/**
 * How many keys are tried to find one that a given node stores. For a node that owns a thousandth of the ring, this fails in only one of
 * 20,000 clusters.
 */
const mostKeys = 10_000;

/** Reads and writes sentinels: one marker row per node, under a key that only this node stores. */
export class Sentinels {
  /** The ring tokens of the candidate keys `0`, `1`, `2` and so on, used to find a key that a given node stores. */
  readonly #tokens: bigint[] = [];

  async write(member: CqlMember, ring: Ring, plan: string, limits: CallOptions): Promise<void> {
    const values = [await this.#findKey(member, ring, limits), plan];
    await member.run(
      { name: table, cql: `INSERT INTO ${table} (key, plan) VALUES (?, ?)`, values, row: anyRow },
      limits,
    );
  }

  /**
   * Reads the member's sentinel (marker row), and returns its value, which identifies the upgrade plan that wrote it. Null if there is
   * none.
   */
  async read(member: CqlMember, ring: Ring, limits: CallOptions): Promise<string | null> {
    if (!ring.keyspaces.has(sentinelKeyspace)) return null;
    const values = [await this.#findKey(member, ring, limits)];
    const row = z.object({ plan: z.string() });
    const [found] = await member.run(
      { name: table, cql: `SELECT plan FROM ${table} WHERE key = ?`, values, row },
      limits,
    );
    return found?.plan ?? null;
  }

  async #findKey(member: CqlMember, { entries }: Ring, limits: CallOptions): Promise<string> {
    for (let from = 0; from < mostKeys; from += batch) {
      if (this.#tokens.length === from)
        this.#tokens.splice(from, batch, ...(await computeTokens(member, from, limits)));
      const at = this.#tokens
        .slice(from, from + batch)
        .findIndex((token) => ownerOf(entries, token) === member.node);
      if (at >= 0) return String(from + at);
    }
    throw new Error(`${member.node} owns too little of the ring to hold a sentinel`);
  }
}

/**
 * Asks the server to compute the tokens of a batch of keys. The query uses `system.local`, whose partition key has the same type as the
 * sentinel table's.
 */
async function computeTokens(
  member: CqlMember,
  from: number,
  limits: CallOptions,
): Promise<readonly bigint[]> {
  const calls = Array.from({ length: batch }, (_, at) => `token((text) '${String(from + at)}')`);
  const cql = `SELECT [${calls.join(', ')}] AS tokens FROM system.local WHERE key = 'local'`;
  const [row] = await member.run({ name: 'tokens', cql, row: z.object({ tokens: z.array(asText) }) }, limits);
  return (row?.tokens ?? []).map(BigInt);
}
