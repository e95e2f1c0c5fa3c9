import type { CallOptions } from '@moult/member-probe';
import { goDurationMs } from '@moult/member-probe/internal';
import { z } from 'zod';
import { askFor, type Caller } from './ask.js';

/** One server's own Raft statistics. */
export interface RaftStats {
  readonly state: 'leader' | 'follower' | 'candidate' | 'other';
  readonly term: number;
  readonly appliedIndex: number;
  readonly commitIndex: number;
  readonly lastLogIndex: number;
  /** Milliseconds since the last contact with the leader: 0 on the leader, null if there never was any. */
  readonly lastContactMs: number | null;
  readonly protocolVersion: number;
}

/** An agent's own state, from `/v1/agent/self`. */
export interface AgentSelf {
  readonly node: string;
  readonly nodeId: string;
  readonly datacenter: string;
  readonly version: string;
  /** Null for a client agent, which does not run Raft. */
  readonly raft: RaftStats | null;
  /** Whether gossip is encrypted, or null if the agent does not report it. */
  readonly gossipEncrypted: boolean | null;
  /** The agent's runtime configuration (`DebugConfig`), with Consul's field names. Secrets appear as "hidden". */
  readonly settings: Readonly<Record<string, unknown>>;
}

const digits = z.string().regex(/^\d+$/, 'expected digits').transform(Number);
const states: Readonly<Record<string, RaftStats['state']>> = {
  Leader: 'leader',
  Follower: 'follower',
  Candidate: 'candidate',
};

const raft = z
  .object({
    state: z.string(),
    term: digits,
    applied_index: digits,
    commit_index: digits,
    last_log_index: digits,
    last_contact: z.string(),
    protocol_version: digits,
  })
  .transform((stats): RaftStats => ({
    state: states[stats.state] ?? 'other',
    term: stats.term,
    appliedIndex: stats.applied_index,
    commitIndex: stats.commit_index,
    lastLogIndex: stats.last_log_index,
    lastContactMs: goDurationMs(stats.last_contact),
    protocolVersion: stats.protocol_version,
  }));

const self: z.ZodType<AgentSelf> = z
  .object({
    Config: z.object({
      Datacenter: z.string(),
      NodeName: z.string().min(1),
      NodeID: z.string(),
      Server: z.boolean(),
      Version: z.string().min(1),
    }),
    DebugConfig: z.record(z.string(), z.unknown()).nullish(),
    Stats: z.object({
      raft: raft.optional(),
      serf_lan: z.object({ encrypted: z.string().optional() }).optional(),
    }),
  })
  .refine(({ Config, Stats }) => !Config.Server || Stats.raft !== undefined, {
    path: ['Stats', 'raft'],
    error: 'the server reports no Raft statistics',
  })
  .transform(({ Config, DebugConfig, Stats }) => ({
    node: Config.NodeName,
    nodeId: Config.NodeID,
    datacenter: Config.Datacenter,
    version: Config.Version,
    raft: Config.Server ? (Stats.raft ?? null) : null,
    gossipEncrypted: Stats.serf_lan?.encrypted === undefined ? null : Stats.serf_lan.encrypted === 'true',
    settings: DebugConfig ?? {},
  }));

/** Reads an agent's own state. Consul never forwards this request, so the answer describes this member. Needs `agent:read`. */
export function readAgentSelf(caller: Caller, options: CallOptions): Promise<AgentSelf> {
  return askFor(caller, { ...options, method: 'GET', path: '/v1/agent/self' }, self);
}

/** A member of the gossip pool, as the queried agent sees it. */
export interface GossipMember {
  readonly name: string;
  readonly address: string;
  readonly role: 'server' | 'client';
  readonly status: 'alive' | 'leaving' | 'left' | 'failed' | 'unknown';
  /** Its version of Consul. Absent if it reports none. */
  readonly version?: string;
}

// The gossip states, indexed by Serf's numeric MemberStatus: https://github.com/hashicorp/serf
const gossipStates = ['unknown', 'alive', 'leaving', 'left', 'failed'] as const;

const members: z.ZodType<readonly GossipMember[]> = z.array(
  z
    .object({
      Name: z.string(),
      Addr: z.string(),
      Status: z.number().int(),
      Tags: z.record(z.string(), z.string()).nullable(),
    })
    .transform(({ Name, Addr, Status, Tags }) => ({
      name: Name,
      address: Addr,
      role: Tags?.['role'] === 'consul' ? ('server' as const) : ('client' as const),
      status: gossipStates[Status] ?? ('unknown' as const),
      // The tag has the form VERSION:COMMIT.
      ...(Tags?.['build'] !== undefined && { version: Tags['build'].replace(/:.*/s, '') }),
    })),
);

/** Lists the members of the gossip pool, as this agent sees them. */
export function listAgentMembers(caller: Caller, options: CallOptions): Promise<readonly GossipMember[]> {
  return askFor(caller, { ...options, method: 'GET', path: '/v1/agent/members' }, members);
}
