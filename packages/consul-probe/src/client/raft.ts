import { type CallOptions, parseAnswer } from '@moult/member-probe';
import { z } from 'zod';
import { ask, askFor, type Caller } from './ask.js';

/** One entry of a member's peer list. */
export interface RaftServer {
  readonly id: string;
  /** The node name, or null until the queried member has learnt it through gossip. */
  readonly node: string | null;
  /** Where the server listens for raft, `host:port`. */
  readonly address: string;
  readonly leader: boolean;
  readonly voter: boolean;
}

const servers: z.ZodType<readonly RaftServer[]> = z
  .object({
    Servers: z.array(
      z.object({
        ID: z.string(),
        Node: z.string(),
        Address: z.string(),
        Leader: z.boolean(),
        Voter: z.boolean(),
      }),
    ),
  })
  .transform(({ Servers }) =>
    Servers.map(({ ID, Node, Address, Leader, Voter }) => ({
      id: ID,
      // Consul reports the name "(unknown)" for a Raft peer that it has not seen in gossip.
      node: Node === '(unknown)' || Node === '' ? null : Node,
      address: Address,
      leader: Leader,
      voter: Voter,
    })),
  );

/**
 * Reads the Raft peer set. `own`: this member's copy (`?stale`), which works without a leader. `leader`: the leader's copy; without a
 * leader, the agent waits about 7 s (rpc_hold_timeout) and responds 500. https://developer.hashicorp.com/consul/api-docs/operator/raft
 */
export function readRaftPeers(
  caller: Caller,
  whose: 'own' | 'leader',
  options: CallOptions,
): Promise<readonly RaftServer[]> {
  const path = `/v1/operator/raft/configuration${whose === 'own' ? '?stale' : ''}`;
  return askFor(caller, { ...options, method: 'GET', path }, servers);
}

/** The raft address of the leader this member follows, or null when it knows none. Needs no token. */
export async function readStatusLeader(caller: Caller, options: CallOptions): Promise<string | null> {
  const address = await askFor(caller, { ...options, method: 'GET', path: '/v1/status/leader' }, z.string());
  return address === '' ? null : address;
}

/** Raft addresses of the peers. Needs no token. */
export function readStatusPeers(caller: Caller, options: CallOptions): Promise<readonly string[]> {
  return askFor(caller, { ...options, method: 'GET', path: '/v1/status/peers' }, z.array(z.string()));
}

/** The outcome of a leadership transfer. `unsupported`: Consul before 1.15 has no such API. */
export type Transfer =
  | { readonly kind: 'transferred' }
  | { readonly kind: 'declined' }
  | { readonly kind: 'unsupported' };

/** Transfers leadership to the server with this Raft ID. Without an ID, the leader would choose the target. */
export async function transferLeader(caller: Caller, id: string, options: CallOptions): Promise<Transfer> {
  const path = `/v1/operator/raft/transfer-leader?id=${encodeURIComponent(id)}`;
  const answer = await ask(caller, { ...options, method: 'POST', path, accept: [404] });
  if (answer.status === 404) return { kind: 'unsupported' };
  const { Success } = parseAnswer(answer, z.object({ Success: z.boolean() }));
  return { kind: Success ? 'transferred' : 'declined' };
}
