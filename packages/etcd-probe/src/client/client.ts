import type { CallOptions } from '@moult/member-probe';
import type { ByteSink, SnapshotReceived } from '@moult/member-probe/internal';
import type { Transport } from '../transport/transport.js';
import type { Caller } from './ask.js';
import { downgrade, type Downgrade, type DowngradeAction } from './downgrade.js';
import { hashKv, type HashKv } from './hash-kv.js';
import {
  type Consistency,
  deleteKv,
  type KeysRead,
  readKv,
  writeKv,
  writeKvIf,
  type Unchanged,
} from './kv.js';
import type { Login } from './login.js';
import {
  type Alarm,
  listClusterAlarms,
  type ListedMember,
  listMembers,
  type Transfer,
  transferLeader,
} from './members.js';
import { receiveSnapshot } from './snapshot.js';
import {
  type HealthPage,
  type Live,
  readMemberHealth,
  readMemberLiveness,
  readMemberQuota,
  type MemberStatus,
  readMemberStatus,
  readMemberVersions,
  type Versions,
} from './status.js';

/** Options of an etcd client. */
export interface ClientOptions {
  /** The login from `newLogin`, if authentication is enabled. Share one among all members of a cluster. */
  readonly login?: Login;
  /** The default deadline of a call, in milliseconds. */
  readonly deadlineMs?: number;
}

/** The options that every call accepts. */
type More = CallOptions;

/**
 * A client of one etcd member. Every call finishes within its deadline. It rejects with `MemberSilent`, `EtcdRefused` or `MemberUnreadable`, or
 * with the reason of the caller's abort signal.
 */
export interface EtcdClient {
  readonly label: string;
  /**
   * `login` if this client's requests carry credentials; a successful request then proves that etcd has authentication enabled. Undefined
   * for an anonymous client.
   */
  readonly asks?: 'login' | undefined;
  status(more?: More): Promise<MemberStatus>;
  versions(more?: More): Promise<Versions>;
  health(more?: More): Promise<HealthPage>;
  live(more?: More): Promise<Live>;
  /**
   * The backend quota in bytes, or null if there is none. The method is optional, so that existing implementations of this interface still
   * compile.
   */
  quotaBytes?(more?: More): Promise<number | null>;
  members(more?: More): Promise<readonly ListedMember[]>;
  alarms(more?: More): Promise<readonly Alarm[]>;
  hashKv(revision: number, more?: More): Promise<HashKv>;
  transferLeader(targetId: string, more?: More): Promise<Transfer>;
  downgrade(how: { readonly action: DowngradeAction; readonly to: string }, more?: More): Promise<Downgrade>;
  readKey(key: string, consistency: Consistency, more?: More): Promise<KeysRead>;
  readPrefix(prefix: string, consistency: Consistency, more?: More): Promise<KeysRead>;
  writeKey(
    write: { readonly key: string; readonly value: string | Uint8Array },
    more?: More,
  ): Promise<number>;
  writeKeyIf(write: Unchanged, more?: More): Promise<'written' | 'lost'>;
  deleteKey(key: string, more?: More): Promise<void>;
  receiveSnapshot(sink: ByteSink, more?: More & { readonly maxBytes?: number }): Promise<SnapshotReceived>;
}

/** The default request deadline (ms). A member that needs more than two seconds to report its status is not healthy. */
const defaultDeadlineMs = 2_000;

/** A client of one member. */
export function etcdClient(
  transport: Transport,
  { login, deadlineMs = defaultDeadlineMs }: ClientOptions = {},
): EtcdClient {
  const caller: Caller = { transport, login: login ?? null, deadlineMs };
  return {
    label: transport.label,
    get asks() {
      return login === undefined || login.isUsed?.() === false ? undefined : 'login';
    },
    status: (more = {}) => readMemberStatus(caller, more),
    versions: (more = {}) => readMemberVersions(caller, more),
    health: (more = {}) => readMemberHealth(caller, more),
    live: (more = {}) => readMemberLiveness(caller, more),
    quotaBytes: (more = {}) => readMemberQuota(caller, more),
    members: (more = {}) => listMembers(caller, more),
    alarms: (more = {}) => listClusterAlarms(caller, more),
    hashKv: (revision, more = {}) => hashKv(caller, revision, more),
    transferLeader: (targetId, more = {}) => transferLeader(caller, targetId, more),
    downgrade: (how, more = {}) => downgrade(caller, how, more),
    readKey: (key, consistency, more = {}) => readKv(caller, { key }, consistency, more),
    readPrefix: (prefix, consistency, more = {}) => readKv(caller, { prefix }, consistency, more),
    writeKey: (write, more = {}) => writeKv(caller, write, more),
    writeKeyIf: (write, more = {}) => writeKvIf(caller, write, more),
    deleteKey: (key, more = {}) => deleteKv(caller, key, more),
    receiveSnapshot: (sink, more = {}) => receiveSnapshot(caller, sink, more),
  };
}
