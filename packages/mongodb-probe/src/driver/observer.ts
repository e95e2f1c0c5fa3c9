import { createHash } from 'node:crypto';
import {
  answersOf,
  type CallOptions,
  type DriverLimits,
  type Observer,
  sentinelState,
} from '@moult/member-probe';
import type { MemberAnswer } from '@moult/rolling-upgrade';
import type { MemberProblem, Remedy } from '@moult/rolling-upgrade/internal';
import { uriVariable } from '../client/connect.js';
import { readSentinels, type Sentinel } from '../client/keys.js';
import type { MongoMember } from '../client/member.js';
import { readReplicaSet, type Timestamp, votersOf } from '../client/replica-set.js';
import { readServer } from '../client/server.js';
import {
  clusterFindings,
  consensusOf,
  findDelayMs,
  type MemberFacts,
  positionOf,
  problemsOf,
} from './health.js';

/** Reads everything that the health check needs from one member. */
export async function readFacts(member: MongoMember, limits?: CallOptions): Promise<MemberFacts> {
  // If both reads fail, throw the error of the replica set query, so that a standalone server is reported as such.
  const [set, server] = await Promise.allSettled([
    readReplicaSet(member, limits),
    readServer(member, limits),
  ]);
  if (set.status === 'rejected') throw set.reason;
  if (server.status === 'rejected') throw server.reason;
  return { kind: 'answered', ...set.value, ...server.value };
}

/** Creates the observer of a replica set. It queries every member directly, instead of relying on what its peers report about it. */
export function mongodbObserver(
  context: DriverLimits,
): Observer<MongoMember, MemberFacts, readonly Sentinel[] | null> {
  const { prefix } = context;
  return {
    status: readFacts,
    nameOf: ({ name }) => name,
    positionOf,
    // A member that is recovering refuses reads, but still reports its state.
    readSentinels: (member, limits) => readSentinels(member, { prefix }, limits).catch(() => null),
    assess: async (seen) => {
      const all = answersOf(seen);
      const consensus = consensusOf(all);
      const at = commonTime(
        all.filter((one) => findDelayMs(one) === 0 && problemsOf(one, consensus).length === 0),
      );
      const copies = await Promise.all(
        seen.members.map(async (member) =>
          at === undefined || member.client === null || findDelayMs(member.answer) > 0
            ? null
            : readSentinels(member.client, { prefix, at }, { deadlineMs: context.questionMs }).catch(
                () => null,
              ),
        ),
      );
      const primary = seen.members.find(({ label }) => label === consensus.leader);
      const written = primary?.client ? primary.sentinels : null;
      const current = copies.find((copy) => copy !== null) ?? null;
      return {
        ...clusterFindings(all),
        answerOf: ({ answer, sentinels }, index) => ({
          kind: 'answered',
          ...reportHealth(problemsOf(answer, consensus), index + 1),
          version: answer.version,
          term: answer.term,
          leader: answer.primary,
          voters: votersOf(answer),
          ...(isNonVoter(answer) && { isNonVoter: true }),
          appliedIndex: answer.appliedIndex,
          member: answer.id,
          mayLead: answer.members.some(({ name, priority }) => name === answer.name && priority > 0),
          sentinel: sentinelState(
            sentinels && (written?.map((one) => stateOf(one, sentinels, answer.appliedIndex)) ?? null),
          ),
          digest: digestOf(
            answer,
            findDelayMs(answer) > 0 ? projectCopy(sentinels, current) : (copies[index] ?? null),
          ),
        }),
      };
    },
  };
}

/** `position` is the node's number, which selects its connection string in `moult connect`. */
function reportHealth(
  problems: readonly MemberProblem[],
  position: number,
): Pick<MemberAnswer, 'healthy' | 'problems'> {
  if (problems.length === 0) return { healthy: true };
  const unlock = `connect(process.env.${uriVariable(position)}).fsyncUnlock()`;
  const remedy: Remedy = {
    instruction:
      'Check that no backup still needs the lock. Then run db.fsyncUnlock() on this member, once for each fsyncLock.',
    command: { via: 'connect', words: ['mongosh', '--nodb', '--eval', unlock] },
  };
  return {
    healthy: false,
    problems: problems.map((one) => (one.kind === 'blocked' ? { ...one, remedy } : one)),
  };
}

/** The newest majority-committed timestamp at which all of these members can serve a read. */
function commonTime(members: readonly MemberFacts[]): Timestamp | undefined {
  const times = members.flatMap(({ committed }) => committed ?? []);
  return times.toSorted((one, other) => one.t - other.t || one.i - other.i)[0];
}

function isNonVoter({ name, members }: MemberFacts): boolean {
  return members.some((one) => one.name === name && one.votes === 0);
}

/** A delayed member cannot read at the others' timestamp. It counts as having their copy, unless its own contradicts that. */
function projectCopy(
  own: readonly Sentinel[] | null,
  current: readonly Sentinel[] | null,
): readonly Sentinel[] | null {
  const values = new Map(current?.map(({ key, value }) => [key, value]));
  return own?.every(({ key, value }) => (values.get(key) ?? value) === value) === true ? current : null;
}

function stateOf(
  { key, value, position }: Sentinel,
  own: readonly Sentinel[],
  appliedIndex: number,
): 'behind' | 'different' | 'missing' | 'readable' {
  const found = own.find((one) => one.key === key);
  if (found !== undefined) return found.value === value ? 'readable' : 'different';
  return appliedIndex <= position ? 'behind' : 'missing';
}

/**
 * A digest for comparing members' data. It covers only Moult's own collection, because `dbHash` of the applications' data would block
 * writes, and cannot be taken at the same timestamp on all members.
 */
function digestOf({ name, replicaSetId }: MemberFacts, copy: readonly Sentinel[] | null): string {
  // An unread digest includes the member's name, so that it never matches another member's.
  if (copy === null) return `unread on ${name}`;
  return createHash('sha256')
    .update(JSON.stringify([replicaSetId, copy]))
    .digest('hex')
    .slice(0, 16);
}
