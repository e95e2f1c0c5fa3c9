import { setTimeout as sleep } from 'node:timers/promises';
import { type CallOptions, contextOf, driverFrom } from '@moult/member-probe';
import type { DriverOptions, LeaderFound, Limits, NotDone } from '@moult/member-probe/internal';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import { writeSentinel } from '../client/keys.js';
import { acknowledged, type MongoMember } from '../client/member.js';
import { isTransient } from '../client/refusal.js';
import { readReplicaSet, type ReplicaSetView } from '../client/replica-set.js';
import { mongodbObserver } from './observer.js';

/** The inputs of the driver. */
export type MongodbDriverOptions = Omit<DriverOptions<MongoMember>, 'snapshots'>;

/** The number of consecutive query rounds in one observation: the members' status, and then their data digests. */
const rounds = 2;

/**
 * How long (ms) to wait after `replSetFreeze` before the primary steps down: two heartbeats. Until the primary learns of a freeze, it may
 * hand over to a frozen member, which blocks writes for an election timeout.
 */
const freezeSpreadMs = 4_500;

/** The duration of `replSetFreeze`: longer than one driver call, and self-expiring if the runner cannot lift it. */
const freezeSeconds = 20;

/** The driver of a MongoDB replica set. It never changes the set's configuration. */
export function mongodbDriver(options: MongodbDriverOptions): ServiceDriver {
  const context = contextOf(options, rounds);
  return driverFrom(context, {
    observer: mongodbObserver(context),
    leadership: {
      claim: readPrimaryView,
      transfer: (primary, to, limits) => stepDown(context, primary, to, limits),
      confirmedBy: 'new-leader',
    },
    writeSentinel: async (primary, { key, value }, limits) => {
      const stored = await writeSentinel(primary, { key, value }, limits);
      return stored.value === value
        ? stored.position
        : { kind: 'refused', because: `${key} holds another value` };
    },
    isTransient,
  });
}

/** The member's view of its replica set, or null unless it is the primary. */
export async function readPrimaryView(
  member: MongoMember,
  limits: CallOptions,
): Promise<ReplicaSetView | null> {
  const view = await readReplicaSet(member, limits);
  return view.state === 'PRIMARY' ? view : null;
}

/** `replSetStepDown` cannot name a successor, so all other secondaries are made unelectable first. */
async function stepDown(
  { connect, questionMs }: MongodbDriverOptions & { readonly questionMs: number },
  primary: LeaderFound<MongoMember, ReplicaSetView>,
  to: string,
  limits: Limits,
): Promise<'requested' | NotDone> {
  const electable = primary.members.flatMap(({ name, priority }) => (priority > 0 ? [name] : []));
  if (!electable.includes(to)) return { kind: 'refused', because: `${to} is not an electable member` };
  const others = electable.filter((name) => name !== to && name !== primary.node);
  const brief = { ...limits, deadlineMs: questionMs };
  const freeze = async (node: string, seconds: number): Promise<unknown> =>
    (await connect(node, limits.signal)).run(
      { send: { replSetFreeze: seconds }, reply: acknowledged },
      brief,
    );
  // Unfreeze the successor. That also makes it electable again if it stepped down a moment ago.
  await freeze(to, 0);
  try {
    // Freeze the other secondaries, and ignore any that is unreachable. If such a member wins the election anyway, the driver reports that.
    await Promise.allSettled(others.map((node) => freeze(node, freezeSeconds)));
    await sleep(freezeSpreadMs, undefined, { signal: limits.signal });
    // Writes are blocked while the successor catches up, for at most 3 s. If it needs longer, the primary stays and the engine tries again.
    const send = { replSetStepDown: 60, secondaryCatchUpPeriodSecs: 3 };
    await primary.client.run({ send, reply: acknowledged }, limits);
    await awaitPrimary(await connect(to, limits.signal), brief);
    return 'requested';
  } finally {
    await Promise.allSettled(others.map((node) => freeze(node, 0)));
  }
}

/** Waits until the successor is primary. The old primary asks it to stand for election at once, and it usually wins within 100 ms. */
async function awaitPrimary(successor: MongoMember, limits: Limits): Promise<void> {
  for (let tries = 0; tries < 20; tries += 1) {
    if ((await readPrimaryView(successor, limits).catch(() => null)) !== null) return;
    await sleep(100, undefined, { signal: limits.signal });
  }
}
