import { snapshotInMemory } from '@moult/member-probe/internal';
import type { KeptState, OnlineLoader, RestoreContext, RestorePreview } from '@moult/service';
import { operatorSecretNames } from '../access/secrets.js';
import { listAgentMembers } from '../client/agent.js';
import { ask, type Caller } from '../client/ask.js';
import { consulKeyring } from '../client/keyring.js';
import { readStatusLeader } from '../client/raft.js';
import { receiveSnapshot } from '../client/snapshot.js';
import { readAgentAddresses, readMeshRoot } from '../snapshot/contents.js';
import { inspectSnapshot } from '../snapshot/inspect.js';
import { readCa, replaceCa } from '../snapshot/replace-ca.js';
import { chooseMeshCa, type MeshChoice, type MeshFacts } from './choose-mesh-ca.js';
import { readRotationKeyring } from './gossip-renewal.js';
import { openManager } from './manager.js';
import { certifiesAgents, constrainMeshCa, openAuthority } from './mesh-ca.js';
import { readMeshRecord, recordMeshRoot } from './mesh-record.js';

/** The deadline of a snapshot's upload without progress, which includes loading it (ms). */
const loadMs = 300_000;

/** How many of the backup's agents each server tries to join, and for how long (ms). One is enough to learn all others. */
const [joinedAgents, joinMs] = [10, 3_000];

/** Loads a backup through the leader, and keeps the service mesh CA that has certified the running agents. */
export const consulLoader: OnlineLoader = {
  kind: 'online',
  readKept,
  noteKept: async (context) => {
    const root = await (await openAuthority(context)).current();
    const recorded = await readMeshRecord(context.operators);
    // Another trust domain is that of the empty cluster which an abandoned restore has left, unless that had given the CA up.
    if (root !== null && ['', root.trustDomain].includes(recorded?.trustDomain ?? ''))
      await recordMeshRoot(context.operators, root);
  },
  // A server that starts without a Raft folder begins to certify agents. Safety rule: it must not with a kept CA, which may lack name
  // constraints. If the cluster has certified agents before, the file that says so stays on the volumes.
  buildResetScript: (volume, kept) => `rm -rf ${volume}/consul ${volume}/bootstrapped
install -d -m 750 -o consul -g consul ${volume}/consul${kept === null ? '' : ` ${volume}/consul/raft`}`,
  load,
};

/** Takes a snapshot into memory, and verifies it. With `isStale`, it is the server's own state, which needs no leader. */
export function takeSnapshot(caller: Caller, isStale = false): Promise<Uint8Array> {
  return snapshotInMemory(
    (sink) => receiveSnapshot(caller, sink, { isStale }),
    (file) => inspectSnapshot(file.bytes()),
  );
}

/** A server's CA, and its records with the private keys. */
type ShownCa = NonNullable<MeshFacts['shown']> & { readonly records: Uint8Array };

async function showCa(caller: Caller, hasLeader: boolean): Promise<ShownCa> {
  const snapshot = await takeSnapshot(caller, !hasLeader);
  return { hasLeader, root: await readMeshRoot(snapshot), records: await readCa(snapshot) };
}

/** The CA according to the leader, or else to the first server whose data has the current one. */
async function findCa(
  { reach, ...stores }: RestorePreview,
  facts: Omit<MeshFacts, 'shown'>,
): Promise<ShownCa | null> {
  if (reach === undefined) return null;
  const attempts = await Promise.allSettled(
    reach.nodes.map(async (node) => {
      const caller = await openManager({ ...stores, reach }, node);
      return { caller, hasLeader: (await readStatusLeader(caller, {})) !== null };
    }),
  );
  const servers = attempts.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
  for (const { caller, hasLeader } of servers.toSorted(
    (one, other) => Number(other.hasLeader) - Number(one.hasLeader),
  )) {
    const shown = await showCa(caller, hasLeader).catch(() => null);
    if (shown !== null && (hasLeader || chooseMeshCa({ ...facts, shown }).source === 'server')) return shown;
  }
  return null;
}

async function readFacts(preview: RestorePreview): Promise<Omit<MeshFacts, 'shown'>> {
  const { environment, snapshot, operators, isOwnBackup = false } = preview;
  const [backup, recorded] = [await readMeshRoot(snapshot), await readMeshRecord(operators)];
  return { environment, backup, isOwnBackup, recorded };
}

async function readKept(preview: RestorePreview): Promise<KeptState> {
  const facts = await readFacts(preview);
  const shown = await findCa(preview, facts);
  const choice = chooseMeshCa({ ...facts, shown });
  const root = { server: shown?.root ?? null, backup: facts.backup, new: null }[choice.source];
  return {
    data: choice.source === 'server' ? (shown?.records ?? null) : null,
    warning: choice.source === 'new' ? choice.warning : null,
    record: async () => {
      if (root !== null || choice.source === 'new') await recordMeshRoot(preview.operators, root);
    },
  };
}

/**
 * Puts the chosen CA into the snapshot before it is loaded. Rotating a wrong CA afterwards would not be enough, because servers trust a
 * retired root for six more days. Revoked tokens are left out, so that they never work again, even briefly.
 */
async function load(context: RestoreContext, kept: Uint8Array | null): Promise<string | null> {
  const caller = await openManager(context);
  const { records, choice } = kept === null ? await selectCa(context, caller) : { records: kept };
  const body = await replaceCa(context.snapshot, records, context.revokedLogins);
  await installRotationKeys(context);
  if (context.isOwnBackup === true) await joinAgents(context);
  await ask(caller, { method: 'PUT', path: '/v1/snapshot', body, isUpload: true, deadlineMs: loadMs });
  await recordRunningCa(context);
  return choice?.source === 'new' ? choice.warning : null;
}

/** Records the CA that a restored cluster has. */
export async function recordRunningCa(context: RestoreContext): Promise<void> {
  const root = await (await openAuthority(context)).current();
  if (root === null) await context.operators.delete([operatorSecretNames.meshRoot]);
  else await recordMeshRoot(context.operators, root);
}

/**
 * Safety rule: restored servers get both gossip keys of an unfinished rotation. They start with only the stored one, and agents with the
 * rotation's files already encrypt with the other.
 */
export async function installRotationKeys(context: RestoreContext): Promise<void> {
  for (const key of (await readRotationKeyring(context.secrets)) ?? [])
    for (const node of context.reach.nodes) {
      const { transport, token } = await openManager(context, node);
      await consulKeyring(transport, token === null ? {} : { token }).install(key);
    }
}

/** Chooses between the CA of the running servers, which may have been emptied, and the backup's. */
async function selectCa(
  context: RestoreContext,
  caller: Caller,
): Promise<{ readonly records: Uint8Array; readonly choice?: MeshChoice }> {
  // Safety rule: an empty cluster's CA gets its name constraints before the snapshot brings tokens.
  if (await certifiesAgents(context.reach, caller.token)) await constrainMeshCa(context);
  const shown = await showCa(caller, true);
  const facts = await readFacts({ ...context, environment: context.description.environment });
  const choice = chooseMeshCa({ ...facts, shown });
  return { choice, records: choice.source === 'backup' ? await readCa(context.snapshot) : shown.records };
}

/**
 * Makes emptied servers join the running agents. The leader would otherwise remove them from the loaded catalog, with their services and
 * sessions. Agents also look for lost servers themselves, but only every 30 s, and for no longer than three days.
 */
async function joinAgents(context: RestoreContext): Promise<void> {
  const servers = await Promise.all(context.reach.nodes.map((node) => openManager(context, node)));
  const pools = await Promise.all(servers.map((caller) => listAgentMembers(caller, {})));
  if (pools.every((pool) => pool.some(({ role, status }) => role === 'client' && status === 'alive'))) return;
  const own = context.description.nodes.map(({ serviceAddress }) => serviceAddress);
  const agents = (await readAgentAddresses(context.snapshot)).filter((address) => !own.includes(address));
  const step = Math.ceil(agents.length / joinedAgents);
  const paths = agents
    .filter((_, at) => at % step === 0)
    .map((one) => `/v1/agent/join/${encodeURIComponent(one)}`);
  // Any of them may have been terminated since the backup.
  await Promise.allSettled(
    servers.flatMap((caller) =>
      paths.map((path) => ask(caller, { method: 'PUT', path, deadlineMs: joinMs })),
    ),
  );
}
