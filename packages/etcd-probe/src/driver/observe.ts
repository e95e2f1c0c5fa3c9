import { answersOf, type Observer } from '@moult/member-probe';
import { memberAnswer, type QueryLimits } from '@moult/member-probe/internal';
import type { EtcdClient } from '../client/client.js';
import type { KeysRead } from '../client/kv.js';
import { positionOf, readMemberFacts, withHash } from '../gather/gather.js';
import type { ObservedHash, MemberFacts } from '../gather/observation.js';
import type { EtcdctlAccess } from '../health/etcdctl.js';
import { findCorruptMember } from '../health/hashes.js';
import { judge } from '../health/judge.js';
import { classifyReasons } from '../health/reason.js';
import { ownName } from '../health/names.js';
import { sentinelsOn } from '../sentinel/sentinel.js';
import { GrowthCautions } from './growth-cautions.js';
import { HashTurns } from './hash-turns.js';
import type { DriverContext } from './options.js';
import { unsafeSettings } from './unsafe.js';

/** Queries every member, then the leader for the sentinels and every member for the hash of its data. */
export function etcdObserver(
  context: DriverContext,
  access: EtcdctlAccess = 'plain',
): Observer<EtcdClient, MemberFacts, KeysRead> {
  const turns = new HashTurns(context);
  const growth = new GrowthCautions();
  // Give the health endpoint less time than the whole query. It blocks without a quorum, and that must not make the member count as
  // unreachable.
  const shorten = ({ signal, deadlineMs }: QueryLimits): QueryLimits => ({
    signal,
    deadlineMs: Math.floor(deadlineMs * 0.8),
  });
  return {
    status: (client, limits) => readMemberFacts(client, shorten(limits)),
    nameOf: ownName,
    positionOf,
    readSentinels: (client, limits) => client.readPrefix(context.prefix, 'serializable', shorten(limits)),
    assess: async ({ at, members }) => {
      const leading = members.find(
        ({ answer }) => answer.kind === 'answered' && answer.status.leaderId === answer.status.memberId,
      );
      const leader = leading?.client ?? null;
      const clients = members.map(({ client }) => client);
      const [cluster, facts, hashes] = await Promise.all([
        readClusterSentinels(context, leader),
        readVersionFacts(context, leader),
        turns.next(clients, members),
      ]);
      const seen = { at, members: members.map((report, index) => withHash(report, hashes[index])) };
      const judged = judge(seen);
      const corrupt = findCorruptMember(seen);
      const warnings = await growth.of(answersOf(seen), leader, access);
      return {
        answerOf: ({ label, answer, sentinels }, index) =>
          memberAnswer(
            judged.members[index],
            {
              sentinel: sentinelsOn(cluster, sentinels),
              digest: digestOf(label, hashes[index]),
              member: answer.status.memberId,
            },
            classifyReasons(
              judged.members[index]?.reasons,
              ownName(answer) === corrupt ? answer.status.memberId : undefined,
              access,
            ),
          ),
        guard: { kind: 'not-needed' },
        unsafe: unsafeSettings(seen),
        ...warnings,
        ...(facts === null ? {} : { facts }),
      };
    },
  };
}

/** The inputs of the version rules: whether authentication is enabled, and the cluster version. */
async function readVersionFacts(
  context: DriverContext,
  leader: EtcdClient | null,
): Promise<Readonly<Record<string, string>> | null> {
  if (leader === null) return null;
  const versions = await leader.versions({ deadlineMs: context.questionMs }).catch(() => null);
  return {
    // The client's login state shows whether authentication is on: a member rejects logins while it is disabled, and anonymous requests
    // while it is enabled.
    'access control': leader.asks === 'login' ? 'on' : 'off',
    ...(versions === null ? {} : { 'cluster version': versions.cluster }),
  };
}

/** Reads the cluster's sentinels (the marker keys that prove a member kept its data) with a quorum read. Null if the read fails. */
async function readClusterSentinels(
  context: DriverContext,
  leader: EtcdClient | null,
): Promise<KeysRead | null> {
  if (leader === null) return null;
  const options = { deadlineMs: context.questionMs };
  return leader.readPrefix(context.prefix, 'linearizable', options).catch(() => null);
}

/**
 * The digest by which members' data is compared. If the hash is unknown, the digest includes the node's name, so that it never matches
 * another member's.
 */
function digestOf(node: string, hash: ObservedHash | undefined): string {
  if (hash?.kind !== 'read') return `${hash?.kind ?? 'unread'} on ${node}`;
  return `${hash.hash.toString(16).padStart(8, '0')} at ${String(hash.revision)}, compacted to ${String(hash.compactRevision)}`;
}
