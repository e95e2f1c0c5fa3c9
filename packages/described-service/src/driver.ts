import { contextOf } from '@moult/member-probe';
import { changesFrom, type Leadership, type LeaderClaim } from '@moult/member-probe/internal';
import { done, type ServiceDriver } from '@moult/rolling-upgrade';
import type { DriverInput } from '@moult/service';
import type { LoadedDescription } from './format/load.js';
import { isRejected } from './members/answer.js';
import { ChangeSender } from './members/changes.js';
import { giveUpLeadership, leads } from './members/leadership.js';
import { DescribedMember } from './members/member.js';
import { listNeeds, testNeeds } from './members/needs.js';
import { type QueryContext, queryLimits, queryMember } from './members/query.js';
import { takeSnapshot } from './members/snapshot.js';
import { observeService } from './observe.js';
import { queryMsOf } from './rules.js';

/** The shortest timeout of a driver's call (ms), which makes up to three queries in sequence. */
const leastCallMs = 15_000;

/** The driver of a service that is defined by a YAML description file. */
export function describedDriver(
  loaded: LoadedDescription,
  context: QueryContext,
  { connection, rules, snapshots, snapshotKey }: DriverInput,
): ServiceDriver {
  const { description } = loaded;
  const { marker, snapshot } = description;
  const connect = (node: string): Promise<DescribedMember> =>
    DescribedMember.open(description, connection, node);
  const queryMs = queryMsOf(description);
  const callMs = Math.max(leastCallMs, 3 * queryMs);
  const options = {
    rules,
    nodes: connection.nodes,
    now: connection.now,
    connect,
    timing: connection,
    callMs,
  };
  const sender = new ChangeSender(context);
  const atLeader = changesFrom(contextOf(options, 1, queryMs), {
    leadership: leadershipOf(context),
    writeSentinel: async (leader, { value }, limits) => {
      if (marker?.read !== undefined)
        await leader.send(marker.write, { ...limits, values: { marker: value } });
      return (await queryMember(context, leader, limits)).position;
    },
    ...(snapshot !== undefined && {
      backup: async (leader, { name, atLeast }, limits) => {
        const because = await takeSnapshot(
          snapshot,
          leader,
          { folder: snapshots, name, snapshotKey },
          limits,
        );
        return because === null ? { kind: 'good', index: atLeast } : { kind: 'bad', because };
      },
    }),
    ...(description.needs !== undefined && {
      checkImage: async (member) => {
        const { leader } =
          description.leader === undefined
            ? { leader: member.node }
            : await queryMember(context, member, queryLimits(context));
        if (leader === null) throw new Error('it reports no leader');
        return testNeeds(await listNeeds(description, await connect(leader)), member);
      },
    }),
    isTransient: (refusal) => !isRejected(refusal),
  });
  return {
    ...atLeader,
    ...(description.leader === undefined && { saveSnapshot: bindMarkerWrite(context, sender) }),
    look: (nodes, focus, isMajorityDown) =>
      observeService({ ...context, loaded, traits: rules.traits, isMajorityDown }, nodes, focus),
    sendCall: (effect, call) => sender.sendCall(effect, call),
  };
}

/** Without a leader, the marker is written through any member. */
function bindMarkerWrite(
  { description: { marker } }: QueryContext,
  sender: ChangeSender,
): ServiceDriver['saveSnapshot'] {
  return async (plan, node, call) => {
    if (marker?.read === undefined) return done({ index: 0 });
    const values = { marker: `${plan} ${node}` };
    return sender.send(
      {
        key: call.token,
        change: marker.write,
        send: (member, input) =>
          member.send(marker.write, { ...input, values }).then(() => done({ index: member.node })),
      },
      call,
    );
  };
}

function leadershipOf(context: QueryContext): Leadership<DescribedMember, LeaderClaim> {
  const { handOver } = context.description;
  return {
    // A service's description file provides no election terms, so all leadership claims rank the same.
    claim: async (member, limits) =>
      (await leads(context, member, limits)) ? { name: member.node, term: 0 } : null,
    confirmedBy: 'old-leader',
    transfer: async ({ client }, to, limits) => {
      const address = context.nodes.addressOf(to);
      if (handOver === undefined || address === undefined)
        return { kind: 'refused', because: `leadership cannot be transferred to ${to}` };
      await giveUpLeadership(context, client, handOver, { ...limits, values: { to: address } });
      return 'requested';
    },
  };
}
