import {
  atLeader as actAtLeader,
  type CallOptions,
  contextOf,
  type Limits,
  outcomeOfError,
  Saves,
  findLeader as findLeading,
  type LeaderFound as Found,
} from '@moult/member-probe';
import { type Call, done, type Outcome, type ServiceDriver } from '@moult/rolling-upgrade';
import { ConsulRefused } from '../client/refused.js';
import { type GuardOutcome, guardSettingsSchema, restoreGuard, setGuard } from '../guard/guard.js';
import type { SnapshotVerdict } from '../snapshot/inspect.js';
import { saveSnapshot } from '../snapshot/save.js';
import { writeSentinel } from '../sentinel/sentinel.js';
import { lookAtService } from './look.js';
import type { ConsulDriverOptions, DriverContext } from './options.js';
import type { ConsulClient } from '../client/client.js';
import type { RaftServer } from '../client/raft.js';

/** A look asks the members, and then the leader. */
const rounds = 2;

/** Consul for the rolling-upgrade engine. It never calls `leave`: that would cost the node its vote. */
export function consulDriver(options: ConsulDriverOptions): ServiceDriver {
  const context = contextOf(options, rounds);
  const saves = new Saves<SnapshotVerdict>();
  return {
    rules: options.rules,
    look: (nodes) => lookAtService(context, nodes),
    transferLeadership: (from, to, call) =>
      options.rules.traits.leadership === 'election'
        ? Promise.resolve(cannotHandOver)
        : atLeader(context, call, (leader, more) => handOver(leader, { from, to }, more)),
    saveSnapshot: (plan, node, call) =>
      atLeader(context, call, (leader, more) => snapshotFor(context, leader, { plan, node, more, saves })),
    setGuard: (found, call) =>
      atLeader(context, call, async ({ client, peers }, more) => {
        const read = guardSettingsSchema.safeParse(found);
        if (!read.success) return notSettings;
        const voters = peers.filter(({ voter }) => voter).length;
        return guardOutcome(await setGuard(client, { found: read.data, voters }, more));
      }),
    restoreGuard: (settings, call) =>
      atLeader(context, call, async ({ client }, more) => {
        const read = guardSettingsSchema.safeParse(settings);
        if (!read.success) return notSettings;
        return guardOutcome(await restoreGuard(client, read.data, more));
      }),
  };
}

const cannotHandOver: Outcome = {
  kind: 'refused',
  because: 'Consul before 1.15 cannot hand over leadership; stopping the leader costs one election',
};
const notSettings: Outcome = { kind: 'refused', because: 'these are not autopilot’s settings' };

/** A 5xx is a cluster without a leader or a leader about to go, a 429 one that is busy; any other refusal would be the same the next time. */
function outcomeOf(error: unknown): Outcome {
  return outcomeOfError(
    error,
    (refused) => refused instanceof ConsulRefused && (refused.status >= 500 || refused.status === 429),
  );
}

function atLeader(
  context: DriverContext,
  call: Call,
  act: (leader: LeaderFound, more: Limits) => Promise<Outcome>,
): Promise<Outcome> {
  return actAtLeader(context, call, { find: (signal) => findLeader(context, signal), outcomeOf }, act);
}

async function handOver(
  leader: LeaderFound,
  { from, to }: { readonly from: string; readonly to: string },
  more: CallOptions,
): Promise<Outcome> {
  if (leader.node !== from) return done({ leader: leader.node });
  const target = leader.peers.find(({ node }) => node === to);
  if (target === undefined) return { kind: 'refused', because: `${to} is not among the peers of ${from}` };
  if (!target.voter) return { kind: 'again', because: `${to} is no voter yet` };
  const transfer = await leader.client.transferLeader(target.id, more);
  if (transfer.kind === 'unsupported') return cannotHandOver;
  if (transfer.kind === 'declined') return { kind: 'again', because: `${from} did not hand over to ${to}` };
  // Believed only when the old leader says itself that it does not lead any more.
  const { raft } = await leader.client.agentSelf(more);
  if (raft?.state === 'leader') return { kind: 'again', because: `${from} still leads` };
  return done({ leader: to });
}

/** What is saved, for which node of which plan. */
interface Saving {
  readonly plan: string;
  readonly node: string;
  readonly more: Limits;
  readonly saves: Saves<SnapshotVerdict>;
}

async function snapshotFor(
  { prefix, snapshots }: DriverContext,
  { client }: LeaderFound,
  { plan, node, more, saves }: Saving,
): Promise<Outcome> {
  const key = `${prefix}${plan}/${node}`;
  const written = await writeSentinel(client, { key, value: `${plan} ${node}` }, more);
  if (written.kind === 'taken') return { kind: 'refused', because: written.because };
  const { index } = written.sentinel;
  const name = `${plan}-${node}`;
  // Consul writes the whole snapshot to its own disk before it sends the first byte: a call is soon over by then.
  const begin = (): Promise<SnapshotVerdict> =>
    saveSnapshot(client, snapshots, { name, atLeast: index }, { beforeSend: more.beforeSend });
  const verdict = await saves.next(name, begin, more.signal);
  if (verdict === null) return { kind: 'again', because: 'the snapshot is still on its way' };
  if (verdict.kind === 'bad') return done({ inspected: verdict.because, index });
  return done({ inspected: 'yes', index: verdict.index, term: verdict.term, sentinel: index });
}

function guardOutcome(outcome: GuardOutcome): Outcome {
  switch (outcome.kind) {
    case 'done':
      return done({ ...outcome.settings });
    case 'changed-meanwhile':
      return { kind: 'again', because: 'autopilot’s settings are not those found any more' };
    case 'contended':
      return { kind: 'again', because: `lost ${String(outcome.attempts)} races for autopilot’s settings` };
  }
}

/** The leader, asked itself whether it leads. */
type LeaderFound = Found<ConsulClient, { readonly term: number; readonly peers: readonly RaftServer[] }>;

/** Null when no member says that it leads. Another member would forward a change, and hold it while there is no leader. */
function findLeader(context: DriverContext, signal: AbortSignal): Promise<LeaderFound | null> {
  return findLeading(context, signal, async (client, options) => {
    const { raft } = await client.agentSelf(options);
    if (raft?.state !== 'leader') return null;
    return { term: raft.term, peers: await client.raftPeers('own', options) };
  });
}
