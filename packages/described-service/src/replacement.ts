import type { CallOptions } from '@moult/member-probe';
import { awaitUnlessAborted, reasonOf } from '@moult/member-probe/internal';
import type { ClusterConnection, MemberReplacement, PeerRemoval } from '@moult/service';
import type { PeerRemovalCalls } from './format/description.js';
import { hasIpAddress, nodeName } from './members/addresses.js';
import { listAddresses } from './members/endpoint.js';
import { giveUpLeadership, isLeading, leads } from './members/leadership.js';
import { DescribedMember } from './members/member.js';
import { type QueryContext, queryLimits, queryMember, queryMembers, statusOnly } from './members/query.js';
import type { ListedPeer, MemberState } from './members/state.js';

/** The contract's limit for one attempt at a removal (ms). */
const attemptMs = 15_000;

/** One attempt to remove a peer. Its context knows the peer's address, as the node `name`. */
interface Attempt extends Pick<PeerRemoval, 'running'> {
  readonly calls: PeerRemovalCalls;
  readonly context: QueryContext;
  readonly name: string;
  readonly limits: CallOptions;
}

interface Leader {
  readonly member: DescribedMember;
  readonly state: MemberState;
}

/** Builds the capability to replace members from a description's `removePeer`. */
export function buildReplacement(
  calls: PeerRemovalCalls,
  contextFor: (connection: ClusterConnection) => QueryContext,
): MemberReplacement {
  const { stepDown } = calls;
  return {
    findBlockers: (connection) => findBlockers(calls, contextFor(connection)),
    removePeer: async ({ connection, address, running }) => {
      const name = running?.node ?? nodeName(address);
      const context = contextFor(addPeer(connection, name, address));
      const signal = AbortSignal.timeout(attemptMs);
      const attempt = { calls, context, name, limits: { signal }, ...(running && { running }) };
      await awaitUnlessAborted(removePeer(attempt), signal).catch((error: unknown) => {
        throw signal.aborted ? new Error(`${name} has not been removed yet`) : error;
      });
    },
    ...(stepDown !== undefined && {
      stepDown: async (connection, node) => {
        const context = contextFor(connection);
        const member = await DescribedMember.open(context.description, connection, node);
        const limits = queryLimits(context);
        // Safety rule: another member might forward the call to the leader.
        if (await leads(context, member, limits)) await giveUpLeadership(context, member, stepDown, limits);
      },
    }),
  };
}

async function findBlockers({ id }: PeerRemovalCalls, context: QueryContext): Promise<readonly string[]> {
  const states = await queryMembers(
    { ...context, checksRemoval: true },
    context.connection.nodes,
    statusOnly,
  );
  const blockers = states.flatMap((state) => {
    if (state.kind === 'silent') throw new Error(`${state.node} does not answer: ${state.because}`);
    const { node, peers, removePeer: failed = 'removePeer was not checked' } = state;
    if (typeof failed === 'string') throw new Error(`${node}: ${failed}`);
    const lacksId = id !== undefined && peers.find(({ name }) => name === node)?.id === undefined;
    return lacksId ? [...failed, `removePeer.id has no single value for ${node}`] : failed;
  });
  return [...new Set(blockers)].map((one) => `${one.replace(/\.$/, '')}.`);
}

function addPeer(connection: ClusterConnection, name: string, address: string): ClusterConnection {
  const { adopted } = connection;
  const addresses = new Map([...listAddresses(connection), [name, address]]);
  return adopted === undefined ? connection : { ...connection, adopted: { ...adopted, addresses } };
}

async function removePeer(attempt: Attempt): Promise<void> {
  const { calls, name, limits } = attempt;
  // Safety rule: no member is stopped while the cluster has no leader.
  const leader = await findLeaderToAsk(attempt);
  if (calls.stop === 'before') await stopMember(attempt);
  const listed = listEntries(attempt, leader.state);
  for (const { entry, id } of listed) {
    if (calls.id !== undefined && id === undefined)
      throw new Error(`removePeer.id has no single value for ${name}`);
    await leader.member.send(calls.call, { ...limits, values: { peer: entry, peerId: id ?? '' } });
  }
  if (listed.length > 0 && listEntries(attempt, (await findLeader(attempt)).state).length > 0)
    throw new Error(`the leader still lists ${name}`);
  if (calls.stop === 'after') await stopMember(attempt);
}

async function stopMember({ running, limits }: Attempt): Promise<void> {
  limits.signal?.throwIfAborted();
  await running?.stop();
}

/** Finds the leader, after the peer has given up that role if the description says how. */
async function findLeaderToAsk(attempt: Attempt): Promise<Leader> {
  const { calls, context, name, limits } = attempt;
  const call = calls.stepDown ?? context.description.handOver;
  const first = await findLeader(attempt);
  if (first.state.node !== name || call === undefined) return first;
  const to = context.nodes.addressOf(context.connection.nodes[0] ?? '') ?? '';
  await giveUpLeadership(context, first.member, call, { ...limits, values: { to } });
  const next = await findLeader(attempt);
  if (next.state.node === name) throw new Error(`${name} still leads`);
  return next;
}

async function findLeader({ context, running, limits }: Attempt): Promise<Leader> {
  const { description, connection } = context;
  const claims = [...connection.nodes, ...(running === undefined ? [] : [running.node])].map(async (node) => {
    const member = await DescribedMember.open(description, connection, node);
    const state = await queryMember(context, member, { ...queryLimits(context), ...limits });
    if (!isLeading(state)) throw new Error(`${node} does not lead`);
    // A new member may have formed a cluster of its own, whose list of peers says nothing.
    if (!state.voters.some((voter) => connection.nodes.includes(voter)))
      throw new Error(`${node} leads another cluster`);
    return { member, state };
  });
  return Promise.any(claims).catch((error: unknown) => {
    const reasons = error instanceof AggregateError ? error.errors.map(reasonOf) : [];
    throw new Error(`no healthy member leads: ${reasons.join('; ')}`);
  });
}

/** The leader's entries for the peer. Safety rule: a host name that does not resolve to a node may be the peer's, so it is not gone then. */
function listEntries({ context, name }: Attempt, { peers }: MemberState): readonly ListedPeer[] {
  const listed = peers.filter((peer) => peer.name === name);
  const unknown = peers.find(
    (peer) => context.nodes.addressOf(peer.name) === undefined && !hasIpAddress(peer.entry),
  );
  if (listed.length === 0 && unknown !== undefined)
    throw new Error(`the leader lists ${unknown.name}, and it is unknown whether that is ${name}`);
  return listed;
}
