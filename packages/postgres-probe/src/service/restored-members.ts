import { connectToEtcd } from '@moult/etcd-probe/internal';
import { travelMs } from '@moult/member-probe/internal';
import { type ClusterConnection, type ClusterLayout, tryParseJson } from '@moult/service';
import { z } from 'zod';
import { resolveDatabaseAccess, connectToPostgres } from '../client/member.js';
import type { ClusterSettings } from '../client/patroni.js';
import { runInSession } from '../client/session.js';

/** A key of Patroni's state in etcd. */
interface StateEntry {
  readonly key: string;
  readonly value: Uint8Array;
}

/** The members of a cluster that has just loaded a backup. */
export interface RestoredMembers {
  readonly nodes: readonly string[];
  readonly query: (node: string, text: string) => Promise<readonly unknown[]>;
  readonly changeSettings: (node: string, settings: ClusterSettings) => Promise<unknown>;
  readonly readState: () => Promise<readonly StateEntry[]>;
  readonly deleteState: (key: string) => Promise<unknown>;
}

const runningMember = z.object({ state: z.literal('running') });
const announcedMember = z.object({ conn_url: z.url() });

/** Connects to the members with Moult's own logins. */
export function restoredMembers(reach: ClusterConnection): RestoredMembers {
  const etcd = (): ReturnType<typeof connectToEtcd> => connectToEtcd(reach, reach.nodes[0] ?? '');
  return {
    nodes: reach.nodes,
    query: async (node, text) => {
      const options = {
        asked: { member: node, question: 'PostgreSQL, restore' },
        deadlineMs: 5_000 + travelMs(reach),
      };
      return runInSession(await resolveDatabaseAccess(reach, node), options, ({ query }) => query(text));
    },
    changeSettings: async (node, settings) => (await connectToPostgres(reach, node)).changeSettings(settings),
    readState: async () => (await (await etcd()).readPrefix('/service/', 'linearizable')).entries,
    deleteState: async (key) => (await etcd()).deleteKey(key),
  };
}

/**
 * Deletes the keys of the members that Patroni's restored state announces at another cluster's addresses, and their leader lock. Safety rule:
 * a restored member never clones or follows its source. These keys would expire only after Patroni has read them. The lock is deleted first,
 * because a repeated call recognises it only by its member's key.
 */
export async function removeForeignMembers(
  members: Pick<RestoredMembers, 'deleteState' | 'readState'>,
  nodes: readonly Pick<ClusterLayout['nodes'][number], 'name' | 'serviceAddress'>[],
): Promise<void> {
  const entries = await members.readState();
  const foreignKeys = entries
    .filter(({ key, value }) => {
      const announced = announcedMember.safeParse(tryParseJson(decode(value)));
      if (!key.includes('/members/') || !announced.success) return false;
      const node = nodes.find(({ name }) => key.endsWith(`/members/${name}`));
      return new URL(announced.data.conn_url).hostname !== node?.serviceAddress;
    })
    .map(({ key }) => key);
  const foreignLocks = entries
    .filter(({ key }) => key.endsWith('/leader'))
    .filter(({ key, value }) => foreignKeys.includes(`${key.replace(/leader$/, 'members')}/${decode(value)}`))
    .map(({ key }) => key);
  for (const key of [...foreignLocks, ...foreignKeys]) await members.deleteState(key);
}

/**
 * Lets Patroni promote the restored member by deleting its replication state, which may not list that member as synchronous and up to date.
 * Safety rule: the state is deleted only while no member leads and a single one runs, so Patroni cannot choose a member that is behind.
 */
export async function allowPromotion(members: RestoredMembers): Promise<void> {
  const isPrimary = async (node: string): Promise<boolean> =>
    (await members.query(node, 'select where not pg_is_in_recovery()').catch(() => [])).length > 0;
  if ((await Promise.all(members.nodes.map(isPrimary))).includes(true)) return;
  const entries = await members.readState();
  if (entries.filter(isRunningMember).length === 1 && !entries.some(({ key }) => key.endsWith('/leader')))
    for (const { key } of entries) if (/\/(sync|status|failover)$/.test(key)) await members.deleteState(key);
  throw new Error('no member is the primary yet');
}

/**
 * Keeps WAL archiving off after a restore, by moving `archive_mode` from ALTER SYSTEM into Patroni's settings; a major upgrade refuses
 * ALTER SYSTEM settings. Safety rule: the ALTER SYSTEM override stays if the image sets `archive_mode`, because that takes precedence over
 * Patroni's settings.
 */
export async function keepArchivingOff(members: RestoredMembers): Promise<void> {
  const overrides = `select from pg_file_settings where name = 'archive_mode' and sourcefile like '%.auto.conf'
    and pg_read_file('/run/postgres/patroni.json')::jsonb #> '{postgresql,parameters,archive_mode}' is null`;
  for (const node of members.nodes) {
    if ((await members.query(node, overrides)).length === 0) continue;
    // No restart is needed: the running server keeps its `archive_mode`, and Patroni writes the new setting before every start.
    await members.changeSettings(node, { postgresql: { parameters: { archive_mode: 'off' } } });
    await members.query(node, 'ALTER SYSTEM RESET archive_mode');
  }
}

/** Removes the permanent slots that a copy has inherited. Their consumers read the source, so here they would only retain WAL. */
export async function dropDeclaredSlots(members: RestoredMembers): Promise<void> {
  await members.changeSettings(members.nodes[0] ?? '', { slots: null });
}

function isRunningMember({ key, value }: StateEntry): boolean {
  return key.includes('/members/') && runningMember.safeParse(tryParseJson(decode(value))).success;
}

function decode(value: Uint8Array): string {
  return Buffer.from(value).toString();
}
