import type { CallOptions } from '@moult/member-probe';
import type { ByteSink, SnapshotReceived, Transport } from '@moult/member-probe/internal';
import { listAgentMembers, readAgentSelf, type AgentSelf, type GossipMember } from './agent.js';
import type { Caller } from './ask.js';
import {
  type AutopilotChange,
  type AutopilotConfiguration,
  readAutopilotConfiguration,
  type AutopilotHealth,
  readAutopilotHealth,
  type AutopilotState,
  readAutopilotState,
  setAutopilotConfiguration,
} from './autopilot.js';
import { type Consistency, deleteKv, type KeysRead, readKv, writeKv } from './kv.js';
import {
  readRaftPeers,
  type RaftServer,
  readStatusLeader,
  readStatusPeers,
  type Transfer,
  transferLeader,
} from './raft.js';
import { receiveSnapshot } from './snapshot.js';

/** Options of a Consul client. */
export interface ClientOptions {
  /** An ACL token. It is sent as a header and never appears in errors, logs or properties of the client. */
  readonly token?: string;
  /** The default deadline of a call, in milliseconds. */
  readonly deadlineMs?: number;
}

/** The options that every call accepts. */
type More = CallOptions;

/**
 * A client of one agent's HTTP API. Every call finishes within its deadline. It rejects with `MemberSilent`, `ConsulRefused` or
 * `MemberUnreadable`, or with the reason of the caller's abort signal.
 */
export interface ConsulClient {
  readonly label: string;
  raftPeers(whose: 'own' | 'leader', more?: More): Promise<readonly RaftServer[]>;
  statusLeader(more?: More): Promise<string | null>;
  statusPeers(more?: More): Promise<readonly string[]>;
  transferLeader(raftId: string, more?: More): Promise<Transfer>;
  autopilotHealth(more?: More): Promise<AutopilotHealth>;
  autopilotState(more?: More): Promise<AutopilotState>;
  autopilotConfiguration(more?: More): Promise<AutopilotConfiguration>;
  setAutopilotConfiguration(
    read: AutopilotConfiguration,
    change: AutopilotChange,
    more?: More,
  ): Promise<'written' | 'lost'>;
  agentSelf(more?: More): Promise<AgentSelf>;
  agentMembers(more?: More): Promise<readonly GossipMember[]>;
  readKey(key: string, consistency: Consistency, more?: More): Promise<KeysRead>;
  readPrefix(prefix: string, consistency: Consistency, more?: More): Promise<KeysRead>;
  writeKey(
    write: { readonly key: string; readonly value: string | Uint8Array; readonly cas?: number },
    more?: More,
  ): Promise<'written' | 'lost'>;
  deleteKey(key: string, more?: More): Promise<void>;
  receiveSnapshot(sink: ByteSink, more?: More & { readonly maxBytes?: number }): Promise<SnapshotReceived>;
}

/**
 * The default request deadline (ms). It exceeds the 7 s for which Consul waits for a leader, so that callers get Consul's error instead of
 * a timeout.
 */
const defaultDeadlineMs = 10_000;

/** A client of one agent over one transport. */
export function consulClient(transport: Transport, options: ClientOptions = {}): ConsulClient {
  const caller: Caller = {
    transport,
    token: options.token ?? null,
    deadlineMs: options.deadlineMs ?? defaultDeadlineMs,
  };
  return {
    label: transport.label,
    raftPeers: (whose, more = {}) => readRaftPeers(caller, whose, more),
    statusLeader: (more = {}) => readStatusLeader(caller, more),
    statusPeers: (more = {}) => readStatusPeers(caller, more),
    transferLeader: (raftId, more = {}) => transferLeader(caller, raftId, more),
    autopilotHealth: (more = {}) => readAutopilotHealth(caller, more),
    autopilotState: (more = {}) => readAutopilotState(caller, more),
    autopilotConfiguration: (more = {}) => readAutopilotConfiguration(caller, more),
    setAutopilotConfiguration: (read, change, more = {}) =>
      setAutopilotConfiguration(caller, read, change, more),
    agentSelf: (more = {}) => readAgentSelf(caller, more),
    agentMembers: (more = {}) => listAgentMembers(caller, more),
    readKey: (key, consistency, more = {}) => readKv(caller, { key }, consistency, more),
    readPrefix: (prefix, consistency, more = {}) => readKv(caller, { prefix }, consistency, more),
    writeKey: (write, more = {}) => writeKv(caller, write, more),
    deleteKey: (key, more = {}) => deleteKv(caller, key, more),
    receiveSnapshot: (sink, more = {}) => receiveSnapshot(caller, sink, more),
  };
}
