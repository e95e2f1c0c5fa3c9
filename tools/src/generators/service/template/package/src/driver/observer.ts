import {
  answersOf,
  consensusAmong,
  type DriverLimits,
  leaderReasons,
  type Observer,
  progressReasons,
  sentinelState,
} from '@moult/member-probe';
import type { ExampleClient, MemberStatus } from '../client/client.js';

type Facts = MemberStatus & { readonly kind: 'answered' };

/** The number of log entries that a healthy member may be behind. */
const maxLag = 250;

/** The queries and health rules of Example. */
export function observer(
  context: DriverLimits,
): Observer<ExampleClient, Facts, Readonly<Record<string, string>>> {
  return {
    status: async (client, limits) => {
      const status = await client.status(limits);
      return { ...status, kind: 'answered', voters: status.voters.toSorted() };
    },
    nameOf: ({ name }) => name,
    positionOf: ({ name, leader, term, appliedIndex }) => ({
      index: appliedIndex,
      leaderTerm: leader === name ? term : null,
    }),
    readSentinels: (client, limits) => client.readPrefix(context.prefix, limits),
    assess: async (seen) => {
      const all = answersOf(seen);
      const consensus = consensusAmong(all.map((one) => ({ ...one, index: one.appliedIndex })));
      // Compare the members' data at a log index that all of them have applied, so that concurrent writes do not change the digests.
      const common = Math.min(...all.map(({ appliedIndex }) => appliedIndex));
      const digests = await Promise.all(
        seen.members.map(async ({ client }) =>
          client?.digest(common, { deadlineMs: context.questionMs }).catch(() => null),
        ),
      );
      const leader = seen.members.find(({ label }) => label === consensus.leader);
      const written = leader?.client ? Object.entries(leader.sentinels) : null;
      return {
        guard: { kind: 'not-needed' },
        unsafe: [],
        answerOf: ({ answer: { name, ...answer }, sentinels }, index) => ({
          ...answer,
          healthy:
            answer.voters.includes(name) &&
            leaderReasons(answer.leader, consensus).length === 0 &&
            progressReasons(answer, consensus, maxLag).length === 0,
          sentinel: sentinelState(
            written?.map(([key, value]) => (sentinels[key] === value ? 'readable' : 'missing')) ?? null,
          ),
          // The placeholder for an unread digest differs per member, so that failed reads never count as matching data.
          digest: digests[index] ?? `unread on ${name}`,
        }),
      };
    },
  };
}
