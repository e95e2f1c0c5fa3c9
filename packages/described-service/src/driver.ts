import { basename } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type CallOptions,
  contextOf,
  driverFrom,
  type Leadership,
  type LeaderClaim,
  type Observer,
} from '@moult/member-probe';
import type { MemberAnswer, ServiceDriver, UnsafeSetting } from '@moult/rolling-upgrade';
import type { DriverInput } from '@moult/service';
import { succeeds } from './files.js';
import type { LoadedDescription } from './format/load.js';
import { CallRefused } from './members/answer.js';
import { DescribedMember } from './members/member.js';
import { listNeeds, testNeeds } from './members/needs.js';
import { type MemberState, type QueryContext, queryMember, readMarker } from './members/query.js';
import { takeSnapshot } from './members/snapshot.js';
import { cautionsOf } from './rules.js';

/** The deadline for all calls to one member (ms). A command needs an SSH session and sudo, which take longer than a request. */
export const queryMs = 4_000;

/** How many times the leader is queried after a leadership transfer request, 500 ms apart, before the request may be repeated. */
const handOverPolls = 10;

/** The driver of a service that is defined by a YAML description file. */
export function describedDriver(
  loaded: LoadedDescription,
  context: QueryContext,
  { connection, rules, snapshots }: DriverInput,
): ServiceDriver {
  const { description } = loaded;
  const { marker, snapshot } = description;
  const connect = (node: string): Promise<DescribedMember> =>
    DescribedMember.open(description, connection, node);
  const options = { rules, nodes: connection.nodes, now: connection.now, connect, timing: connection };
  return driverFrom(contextOf(options, 1, queryMs), {
    observer: observerOf(loaded, context, rules.traits.descriptionDigest),
    leadership: leadershipOf(context),
    writeSentinel: async (leader, { value }, limits) => {
      if (marker !== undefined) await leader.send(marker.write, { ...limits, values: { marker: value } });
      return (await queryMember(context, leader, limits)).position;
    },
    ...(snapshot !== undefined && {
      backup: async (leader, { name, atLeast }, limits) => {
        const because = await takeSnapshot(snapshot, leader, { folder: snapshots, name }, limits);
        return because === null ? { kind: 'good', index: atLeast } : { kind: 'bad', because };
      },
    }),
    ...(description.needs !== undefined && {
      checkImage: async (member) => {
        const { leader } = await queryMember(context, member, {});
        if (leader === null) throw new Error('it reports no leader');
        return testNeeds(await listNeeds(description, await connect(leader)), member);
      },
    }),
    // A service's description file does not say which errors are transient, so every error except a rejected request is retried, up to
    // the engine's limit.
    isTransient: (refusal) =>
      !(refusal instanceof CallRefused && [400, 401, 403, 404, 405].includes(refusal.status ?? 0)),
  });
}

function observerOf(
  loaded: LoadedDescription,
  context: QueryContext,
  plannedDigest: string | undefined,
): Observer<DescribedMember, MemberState, string | undefined> {
  // Safety rule: if the service's description file has changed since the plan was approved, no further member is stopped.
  const changed: UnsafeSetting = {
    node: basename(loaded.path),
    setting: 'digest',
    value: loaded.digest.slice(0, 12),
    because:
      'the description differs from the one in the plan; restore it and resume, or abort and upgrade again',
  };
  const isPlanned = plannedDigest === loaded.digest || succeeds(loaded, plannedDigest);
  return {
    status: (member, limits) => queryMember(context, member, limits),
    nameOf: ({ node }) => node,
    readSentinels: (member, limits) => readMarker(loaded.description, member, limits),
    assess: ({ members }) =>
      Promise.resolve({
        guard: { kind: 'not-needed' },
        cautions: cautionsOf(loaded),
        unsafe: [
          ...(isPlanned ? [] : [changed]),
          ...members.flatMap(({ label, answer }) =>
            answer.kind === 'silent' ? [] : answer.unmet.map((one) => ({ node: label, ...one })),
          ),
        ],
        answerOf: ({ answer, sentinels }) => answerOf(answer, sentinels),
      }),
  };
}

/**
 * Converts a member's state to the engine's format. `marker` is the value of the test key that Moult writes before each node: `PLAN_HASH
 * NODE`.
 */
function answerOf(
  { problems, version, leader, voters, position, member, same }: MemberState,
  marker: string | undefined,
): MemberAnswer {
  const [, plan] = /^(\S+) \S+$/.exec(marker ?? '') ?? [];
  return {
    kind: 'answered',
    healthy: problems.length === 0,
    version,
    leader,
    voters,
    appliedIndex: position,
    ...(plan === undefined
      ? { sentinel: marker === undefined ? 'unread' : 'missing' }
      : { sentinel: 'readable', sentinelOf: plan }),
    ...(member === undefined ? {} : { member }),
    ...(same === undefined ? {} : { digest: same }),
  };
}

function leadershipOf(context: QueryContext): Leadership<DescribedMember, LeaderClaim> {
  const { handOver } = context.description;
  const leads = async (member: DescribedMember, limits: CallOptions): Promise<boolean> => {
    const { leader, problems } = await queryMember(context, member, limits);
    return leader === member.node && problems.length === 0;
  };
  return {
    // A service's description file provides no election terms, so all leadership claims rank the same.
    claim: async (member, limits) => ((await leads(member, limits)) ? { name: member.node, term: 0 } : null),
    confirmedBy: 'old-leader',
    transfer: async ({ client }, to, limits) => {
      const address = context.nodes.addressOf(to);
      if (handOver === undefined || address === undefined)
        return { kind: 'refused', because: `leadership cannot be transferred to ${to}` };
      await client.send(handOver, { ...limits, values: { to: address } });
      for (let polls = 0; polls < handOverPolls && (await leads(client, limits)); polls += 1)
        await sleep(500, undefined, { signal: limits.signal });
      return 'requested';
    },
  };
}
