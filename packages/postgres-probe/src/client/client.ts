import type { CallOptions } from '@moult/member-probe';
import type { ImageRequirement } from '@moult/rolling-upgrade/internal';
import { type BufferCache, openBufferCache } from './buffer-cache.js';
import { shortenReplay } from './checkpoint.js';
import { type MemberSlots, readLogicalSlots } from './logical-slots.js';
import type { InDatabase } from './databases.js';
import { readCheckSeconds } from './order-markers.js';
import { type IndexOrder, type OrderState, readOrder } from './order.js';
import { deleteKey, type KeyValue, readKeys, writeKey, writeKeyOnce } from './keys.js';
import {
  changeSettings,
  type ClusterSettings,
  type ListedMember,
  type PatroniAccess,
  readPatroniMembers,
  readPatroniSettings,
  type PatroniStatus,
  readPatroniStatus,
  switchOver,
} from './patroni.js';
import { testRequirements } from './requirements.js';
import { prepareDatabases } from './safe-reads.js';
import { type DatabaseAccess, runInSession, type SessionOptions } from './session.js';
import { type DatabaseStatus, readStatus } from './status.js';

/** How to reach one member's PostgreSQL and the Patroni that manages it. */
export interface ClientOptions {
  readonly database: DatabaseAccess;
  readonly patroni: Pick<PatroniAccess, 'transport' | 'login'>;
  /** The default deadline of a call, in milliseconds. Default: 2000. */
  readonly deadlineMs?: number;
}

/** A client of one member. Through a stable `dial`, it keeps its connections open between calls. */
export interface PostgresClient {
  readonly label: string;
  status(more?: CallOptions): Promise<DatabaseStatus>;
  patroni(more?: CallOptions): Promise<PatroniStatus>;
  members(more?: CallOptions): Promise<readonly ListedMember[]>;
  settings(more?: CallOptions): Promise<ClusterSettings>;
  changeSettings(change: ClusterSettings, more?: CallOptions): Promise<ClusterSettings>;
  switchOver(names: { readonly from: string; readonly to: string }, more?: CallOptions): Promise<void>;
  /**
   * Checks the sort order of a database's indexes. It reads them completely, so the deadline grows with their size. Indexes whose oid is in
   * `passed` are skipped, and each correct one is added to it.
   */
  order(database: string, more?: CallOptions & OrderState): Promise<IndexOrder>;
  /** Installs what `order` needs in every database. It needs a superuser on the primary. The deadline applies to each database. */
  prepareOrderChecks?(more?: CallOptions): Promise<void>;
  /** The CPU time of the member's running index checks, in seconds. */
  orderSeconds?(more?: CallOptions): Promise<number>;
  /** Reads the member's logical replication slots. It needs a superuser. */
  logicalSlots?(more?: CallOptions): Promise<MemberSlots>;
  /** Tests the files that the data needs from the image. The deadline applies to each database. */
  requirements?(more?: CallOptions): Promise<readonly ImageRequirement[]>;
  /** Takes a checkpoint on the primary, if a restarted standby would otherwise replay much WAL. */
  shortenReplay?(more?: CallOptions): Promise<void>;
  /** The member's shared buffers. The deadline applies to each of their functions. */
  cache?(more?: CallOptions): BufferCache;
  /** Reads keys from this member's own copy of the table `moult.keys`. */
  readKeys(prefix: string, more?: CallOptions): Promise<readonly KeyValue[]>;
  writeKey(write: { readonly key: string; readonly value: string }, more?: CallOptions): Promise<void>;
  writeKeyOnce(
    write: { readonly key: string; readonly value: string },
    more?: CallOptions,
  ): Promise<KeyValue | null>;
  deleteKey(key: string, more?: CallOptions): Promise<void>;
}

/** A client of one member. */
export function postgresClient({
  database,
  patroni: { transport, login },
  deadlineMs = 2_000,
}: ClientOptions): PostgresClient {
  const { label } = transport;
  const api: PatroniAccess = { transport, deadlineMs, ...(login !== undefined && { login }) };
  const about = (question: string, more: CallOptions): SessionOptions => ({
    ...more,
    deadlineMs: more.deadlineMs ?? deadlineMs,
    asked: { member: label, question: `PostgreSQL, ${question}` },
  });
  const shared = (question: string, more: CallOptions): SessionOptions => ({
    ...about(question, more),
    shared: 'yes',
  });
  const inDatabase =
    (subject: string, more: CallOptions): InDatabase =>
    (work, name = database.database) =>
      runInSession({ ...database, database: name }, about(`${subject} of ${name}`, more), work);
  return {
    label,
    status: (more = {}) => {
      const options = shared('status', more);
      return runInSession(database, options, (session) => readStatus(session, options));
    },
    order: (name, { passed = new Set<number>(), onIndex, ...more } = {}) => {
      const options = about(`order of indexes in ${name}`, more);
      return readOrder(
        (moreMs, work) =>
          runInSession(
            { ...database, database: name },
            { ...options, deadlineMs: options.deadlineMs + moreMs },
            work,
          ),
        passed,
        onIndex,
      );
    },
    prepareOrderChecks: (more = {}) => prepareDatabases(inDatabase('index checks', more)),
    orderSeconds: (more = {}) => runInSession(database, shared('index check', more), readCheckSeconds),
    logicalSlots: (more = {}) => runInSession(database, shared('logical slots', more), readLogicalSlots),
    requirements: (more = {}) => testRequirements(inDatabase('libraries', more)),
    shortenReplay: (more = {}) => runInSession(database, about('checkpoint', more), shortenReplay),
    cache: (more = {}) => openBufferCache(inDatabase('cache', more), more.deadlineMs ?? deadlineMs),
    patroni: (more = {}) => readPatroniStatus(api, more),
    members: (more = {}) => readPatroniMembers(api, more),
    settings: (more = {}) => readPatroniSettings(api, more),
    changeSettings: (change, more = {}) => changeSettings(api, change, more),
    switchOver: (names, more = {}) => switchOver(api, names, more),
    readKeys: (prefix, more = {}) =>
      runInSession(database, shared('keys', more), (session) => readKeys(session, prefix)),
    writeKey: (write, more = {}) => writeKey(database, write, shared('write', more)),
    writeKeyOnce: (write, more = {}) => writeKeyOnce(database, write, shared('write', more)),
    deleteKey: (key, more = {}) => deleteKey(database, key, shared('delete', more)),
  };
}
