import { contextOf, driverFrom } from '@moult/member-probe';
import type { LeaderClaim, Leadership } from '@moult/member-probe/internal';
import { done, type ServiceDriver } from '@moult/rolling-upgrade';
import type { Outcome } from '@moult/rolling-upgrade/internal';
import type { ConsulClient } from '../client/client.js';
import type { RaftServer } from '../client/raft.js';
import { ConsulRefused } from '../client/refused.js';
import { type GuardOutcome, guardSettingsSchema, restoreGuard, setGuard } from '../guard/guard.js';
import { writeSentinel } from '../sentinel/sentinel.js';
import { saveSnapshot } from '../snapshot/save.js';
import { consulObserver } from './observe.js';
import type { ConsulDriverOptions } from './options.js';

/** How many rounds of queries one health check of the cluster takes: first all members, then the leader. They share one call's timeout. */
const rounds = 2;

/** The Consul driver. It never calls `leave`, which would cost the node its vote. */
export function consulDriver(options: ConsulDriverOptions): ServiceDriver {
  const context = contextOf(options, rounds);
  return driverFrom(context, {
    observer: consulObserver(context),
    leadership,
    writeSentinel: async (client, entry, limits) => {
      const written = await writeSentinel(client, entry, limits);
      return written.kind === 'taken'
        ? { kind: 'refused', because: written.because }
        : written.sentinel.index;
    },
    backup: async (client, wanted, limits) => {
      const verdict = await saveSnapshot(client, options.snapshots, wanted, limits);
      if (verdict.kind === 'bad') return verdict;
      return { kind: 'good', index: verdict.index, details: { term: verdict.term } };
    },
    removalGuard: {
      set: async ({ client, peers }, found, limits) => {
        const read = guardSettingsSchema.safeParse(found);
        if (!read.success) return notSettings;
        const voters = peers.filter(({ voter }) => voter).length;
        return guardOutcome(await setGuard(client, { found: read.data, voters }, limits));
      },
      restore: async ({ client }, settings, limits) => {
        const read = guardSettingsSchema.safeParse(settings);
        return read.success ? guardOutcome(await restoreGuard(client, read.data, limits)) : notSettings;
      },
    },
    // Retry after a 5xx response (there is no leader, or it is stepping down) and after 429 (rate limit).
    isTransient: (refusal) =>
      refusal instanceof ConsulRefused && (refusal.status >= 500 || refusal.status === 429),
  });
}

const unsupported = 'Consul before 1.15 cannot hand over leadership; stopping the leader costs one election';
const notSettings: Outcome = { kind: 'refused', because: 'the recorded autopilot settings are invalid' };

const leadership: Leadership<ConsulClient, LeaderClaim & { readonly peers: readonly RaftServer[] }> = {
  claim: async (client, limits) => {
    const { node, raft } = await client.agentSelf(limits);
    if (raft?.state !== 'leader') return null;
    return { name: node, term: raft.term, peers: await client.raftPeers('own', limits) };
  },
  transfer: async ({ node: from, client, peers }, to, limits) => {
    const target = peers.find(({ node }) => node === to);
    if (target === undefined) return { kind: 'refused', because: `${to} is not among the peers of ${from}` };
    if (!target.voter) return { kind: 'again', because: `${to} is not a voter yet` };
    const { kind } = await client.transferLeader(target.id, limits);
    if (kind === 'unsupported') return { kind: 'refused', because: unsupported };
    return kind === 'declined'
      ? { kind: 'again', because: `${from} did not transfer leadership to ${to}` }
      : 'requested';
  },
  confirmedBy: 'old-leader',
  unsupported,
};

function guardOutcome(outcome: GuardOutcome): Outcome {
  switch (outcome.kind) {
    case 'done':
      return done({ ...outcome.settings });
    case 'changed-meanwhile':
      return { kind: 'again', because: 'autopilot’s settings have changed since they were read' };
    case 'contended':
      return {
        kind: 'again',
        because: `autopilot’s settings were changed concurrently in each of ${String(outcome.attempts)} attempts to update them`,
      };
  }
}
