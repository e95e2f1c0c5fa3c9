import { answersOf, type Observer } from '@moult/member-probe';
import { memberAnswer } from '@moult/member-probe/internal';
import type { ObservedAgent, ObservedService, UnsafeSetting } from '@moult/rolling-upgrade/internal';
import type { ConsulClient } from '../client/client.js';
import type { KeyValue } from '../client/kv.js';
import { leaderAmong, positionOf, readMemberFacts } from '../gather/gather.js';
import type { MemberFacts, ObservedMembers } from '../gather/observation.js';
import { type GuardFound, readGuard } from '../guard/guard.js';
import { judgeMembers } from '../health/judge.js';
import { nonVoterNames } from '../health/names.js';
import { classifyReasons } from '../health/reason.js';
import { cautionsOf } from '../lint/cautions.js';
import { lint } from '../lint/lint.js';
import { electionTimeoutMsOf } from '../lint/rules.js';
import { digestOf, sentinelsOn } from './digest.js';
import type { DriverContext } from './options.js';

/** The unsafe settings that concern only some strategies. */
const scopes: Readonly<Record<string, Pick<UnsafeSetting, 'endangers'>>> = {
  // Only a server that starts without its data bootstraps, and only a restart applies the correction.
  bootstrap: { endangers: 'replacement' },
  // A server that is removed for good has no vote to lose when it stops.
  leave_on_terminate: { endangers: 'return' },
  skip_leave_on_interrupt: { endangers: 'return' },
};

/** Queries every member, then the leader for the autopilot settings and the sentinels. */
export function consulObserver(
  context: DriverContext,
): Observer<ConsulClient, MemberFacts, readonly KeyValue[]> {
  return {
    status: readMemberFacts,
    nameOf: ({ self }) => self.node,
    positionOf,
    readSentinels: async (client, limits) =>
      (await client.readPrefix(context.prefix, 'stale', limits)).entries,
    assess: async (seen) => {
      const leader = leaderAmong(seen.members)?.client ?? null;
      const [guard, cluster] = await Promise.all([
        observeGuard(context, leader),
        readClusterSentinels(context, leader),
      ]);
      const judged = judgeMembers(seen);
      return {
        answerOf: ({ answer, sentinels }, index) =>
          answer.self.raft === null
            ? { kind: 'silent', because: 'it is a client agent, not a server' }
            : memberAnswer(
                judged.members[index],
                {
                  sentinel: sentinelsOn(cluster, sentinels, answer.self.raft.appliedIndex),
                  digest: digestOf(sentinels),
                  member: answer.self.nodeId,
                  nonVoters: nonVoterNames(answer, judged.names),
                },
                classifyReasons(judged.members[index]?.reasons),
              ),
        guard: guard === null ? { kind: 'unread' } : { kind: guard.kind, settings: { ...guard.settings } },
        ...summarizeSettings(seen, judged.consensus.voters.length, guard),
        ...summarizeAgents(seen),
      };
    },
  };
}

/**
 * Reads the autopilot settings that decide whether Consul removes an absent server (the removal guard). Null if there is no leader or it
 * does not respond.
 */
async function observeGuard(context: DriverContext, leader: ConsulClient | null): Promise<GuardFound | null> {
  if (leader === null) return null;
  return readGuard(leader, { deadlineMs: context.questionMs }).catch(() => null);
}

/** Reads the cluster's sentinels (the marker keys that prove a member kept its data) with a quorum read. Null if the read fails. */
async function readClusterSentinels(
  context: DriverContext,
  leader: ConsulClient | null,
): Promise<readonly KeyValue[] | null> {
  if (leader === null) return null;
  const options = { deadlineMs: context.questionMs };
  const read = await leader.readPrefix(context.prefix, 'consistent', options).catch(() => null);
  return read?.entries ?? null;
}

/** The client agents according to the server that knows the most of them, because one that has just started is still learning them. */
function summarizeAgents(seen: ObservedMembers): Pick<ObservedService, 'agents'> {
  const [members] = answersOf(seen)
    .map(({ gossip }) => gossip.filter(({ role }) => role === 'client'))
    .toSorted((one, other) => other.length - one.length);
  const agents = members?.map(({ name, status, version = null }): ObservedAgent => {
    const state = status === 'alive' || status === 'failed' ? status : 'left';
    return { name, state, version };
  });
  return agents === undefined ? {} : { agents };
}

/** The servers' settings that affect an upgrade. Empty if no member responded. */
function summarizeSettings(
  seen: ObservedMembers,
  voters: number,
  guard: GuardFound | null,
): Pick<ObservedService, 'unsafe' | 'cautions' | 'electionTimeoutMs'> {
  const servers = answersOf(seen).map(({ self }) => self);
  if (servers.length === 0) return { unsafe: [] };
  const findings = lint({
    servers,
    voters,
    autopilot: guard?.settings ?? null,
    ...(guard?.upgradeMigration === undefined ? {} : { upgradeMigration: guard.upgradeMigration }),
  });
  const unsafe = findings
    .filter(({ severity }) => severity === 'unsafe')
    .map(({ node, setting, value, because }) => ({
      node,
      setting,
      value,
      because,
      ...scopes[setting],
    }));
  const timeouts = servers.flatMap((self) => electionTimeoutMsOf(self) ?? []);
  return {
    unsafe,
    cautions: cautionsOf(findings),
    ...(timeouts.length === 0 ? {} : { electionTimeoutMs: Math.max(...timeouts) }),
  };
}
