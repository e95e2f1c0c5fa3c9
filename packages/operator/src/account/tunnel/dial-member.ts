import type { Duplex } from 'node:stream';
import { withTimeout } from '@moult/aws/internal';
import type { ServiceDriver } from '@moult/rolling-upgrade';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import type { Dial } from '@moult/service';

/** Connection timeout (ms). A live member accepts immediately; a frozen or terminated instance never does. */
const takenMs = 5_000;

/**
 * Connects to a node's member on its current instance. `find` resolves the route and is called again only after a connection fails, because a tunnel
 * that stays open for days outlives its credentials.
 */
export function dialMember(find: () => Promise<Dial>): Dial {
  let known: Dial | undefined;
  return async () => {
    const taken = known === undefined ? null : await dialWithinDeadline(known).catch(() => null);
    if (taken !== null) return taken;
    const found = await find();
    const stream = await dialWithinDeadline(found);
    known = found;
    return stream;
  };
}

/** Connects to any member, starting with the last one that accepted. Rejects with the errors of all members. */
export function dialAnyMember(ways: readonly Dial[]): Dial {
  let first = 0;
  return async () => {
    const reasons: string[] = [];
    for (let tried = 0; tried < ways.length; tried += 1) {
      const at = (first + tried) % ways.length;
      try {
        const stream = await ways[at]?.();
        if (stream === undefined) continue;
        first = at;
        return stream;
      } catch (error) {
        reasons.push(errorMessage(error));
      }
    }
    throw new Error(`no member accepts a connection: ${[...new Set(reasons)].join('; ')}`);
  };
}

/** Connects to the member that is the leader at that moment. */
export function dialLeader(members: readonly Dial[], findLeader: () => Promise<number>): Dial {
  return async () => {
    const leader = members[await findLeader()];
    if (leader === undefined) throw new Error('the cluster has no leader');
    return leader();
  };
}

/** The index in `nodes` of the member that reports itself as the leader, or -1. If two do, the one with the higher term wins. */
export async function findLeaderPosition(
  observer: Pick<ServiceDriver, 'look'>,
  nodes: readonly string[],
): Promise<number> {
  const { members } = await observer.look(nodes);
  const claims = members.flatMap(({ node, answer }, position) =>
    answer.kind === 'answered' && answer.leader === node ? [{ position, term: answer.term ?? 0 }] : [],
  );
  return claims.toSorted((one, other) => other.term - one.term)[0]?.position ?? -1;
}

function dialWithinDeadline(dial: Dial): Promise<Duplex> {
  return withTimeout(dial(), {
    limitMs: takenMs,
    because: () => 'the machine does not answer',
    late: (stream) => void stream.destroy(),
  });
}
