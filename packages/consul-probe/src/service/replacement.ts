import { setTimeout as sleep } from 'node:timers/promises';
import type { CallOptions } from '@moult/member-probe';
import { awaitUnlessAborted } from '@moult/member-probe/internal';
import { type ClusterConnection, type MemberReplacement, type PeerRemoval, poll } from '@moult/service';
import { connectToConsul, openConsulTransport, readOperatorToken } from '../access/consul-api.js';
import { consulAcl } from '../client/acl.js';
import {
  chooseReachable,
  isAlive,
  isPeerAt,
  pruneServers,
  removeServer,
  requestLeave,
} from './remove-server.js';

/** The contract's limit for one attempt at a removal (ms). */
const attemptMs = 15_000;

/** How long a server may take to leave gossip (ms). It first leaves the WAN pool, which takes about 5 s. */
const leavingMs = 8_000;

/**
 * How long a server that has left keeps running (ms), so that client agents learn of it and turn to other servers. Consul itself waits as
 * long, and then drains for another 5 s before it exits.
 */
const propagationMs = 3_000;

/** Replaces adopted servers. Every server serves clients, so the leader does not step down. */
export const consulReplacement: MemberReplacement = {
  findBlockers: async (connection) => {
    const reachable = await chooseReachable(connection);
    const [node = ''] = reachable.nodes;
    return [...(await findClusterBlockers(connection, node)), ...(await findTokenBlockers(connection, node))];
  },
  removePeer: async (removal) => {
    const signal = AbortSignal.timeout(attemptMs);
    await awaitUnlessAborted(stopAndRemove(removal, { signal }), signal).catch((error: unknown) => {
      throw signal.aborted ? new Error(`the server at ${removal.address} has not been removed yet`) : error;
    });
  },
};

async function findClusterBlockers(connection: ClusterConnection, node: string): Promise<readonly string[]> {
  const client = await connectToConsul(connection, node);
  const [{ version }, { raw }, peers] = await Promise.all([
    client.agentSelf(),
    client.autopilotConfiguration(),
    client.raftPeers('leader'),
  ]);
  const elsewhere = [...(connection.adopted?.addresses ?? [])]
    .filter(
      ([name, address]) => connection.nodes.includes(name) && !peers.some((peer) => isPeerAt(peer, address)),
    )
    .map(
      ([name, address]) =>
        `${name} is not a Raft peer at its instance's address ${address}, by which Moult would remove it.`,
    );
  // The community edition reports these settings too, and ignores them.
  return [...(version.includes('+ent') ? findEnterpriseBlockers(raw) : []), ...elsewhere];
}

function findEnterpriseBlockers(autopilot: Readonly<Record<string, unknown>>): readonly string[] {
  const migration =
    'Autopilot’s upgrade migration would keep a new server without a vote. Disable it: consul operator autopilot set-config -disable-upgrade-migration=true';
  const zones =
    'Autopilot uses redundancy zones (RedundancyZoneTag), so a new server would get no vote while the old one of its zone has it.';
  return [
    ...(autopilot['DisableUpgradeMigration'] === false ? [migration] : []),
    ...((autopilot['RedundancyZoneTag'] ?? '') === '' ? [] : [zones]),
  ];
}

async function findTokenBlockers(connection: ClusterConnection, node: string): Promise<readonly string[]> {
  const acl = consulAcl(await openConsulTransport(connection, node), await readOperatorToken(connection));
  if (!(await acl.isOn())) return [];
  const denied = await acl.listDeniedWrites([
    { resource: 'operator' },
    ...connection.nodes.flatMap((name) => [
      { resource: 'agent', name },
      { resource: 'node', name },
    ]),
  ]);
  if (denied.length === 0) return [];
  const lacking = [...new Set(denied)].map((resource) => `${resource}:write`).join(', ');
  return [
    `The token cannot remove a server, because it lacks ${lacking}. Set CONSUL_HTTP_TOKEN to a management token.`,
  ];
}

async function stopAndRemove(
  { connection: all, address, running }: PeerRemoval,
  limits: CallOptions,
): Promise<void> {
  // Safety rule: no server is stopped unless the others have a leader.
  const connection = await chooseReachable(all, limits);
  if (running !== undefined) {
    if (await isAlive(connection, address, limits))
      await leaveGossip(connection, { node: running.node, address }, limits);
    limits.signal?.throwIfAborted();
    await running.stop();
  }
  await removeServer(connection, { address }, limits);
  await poll(
    async () =>
      (await pruneServers(all, address, limits))
        ? { kind: 'done', value: null }
        : { kind: 'not-yet', because: 'gossip has not declared it dead' },
    { what: `gossip to forget ${address}`, everyMs: 500, deadlineMs: attemptMs, signal: limits.signal },
  );
}

/**
 * Asks a server to leave, and returns while it is still draining. Safety rule: it must be stopped before it exits, or a unit with
 * `Restart=always` would start it again, and it would rejoin. A server that refuses or fails to leave is stopped and forced out instead.
 */
async function leaveGossip(
  connection: ClusterConnection,
  { node, address }: { readonly node: string; readonly address: string },
  limits: CallOptions,
): Promise<void> {
  const waiting = new AbortController();
  const hasLeft = poll(
    async (signal) =>
      (await isAlive(connection, address, { signal }))
        ? { kind: 'not-yet', because: 'it is alive' }
        : { kind: 'done', value: null },
    { what: `${node} to leave gossip`, everyMs: 250, deadlineMs: leavingMs, signal: waiting.signal },
  ).then(() => sleep(propagationMs, undefined, { signal: waiting.signal }));
  await Promise.race([requestLeave(connection, node, limits), hasLeft]).catch(() => undefined);
  waiting.abort();
}
