import type { Duplex } from 'node:stream';
import { withTimeout } from '@moult/aws';
import { errorMessage } from '@moult/rolling-upgrade';
import type { Dial } from '@moult/service';

/** A member takes a connection at once; a machine that froze or is gone never does (ms). */
const takenMs = 5_000;

/**
 * Connections to the member of one node, whichever machine that is. `find` looks for the way there, and is asked again only when a
 * connection fails: a tunnel that is open for days outlives the credentials that it was opened with.
 */
export function dialMember(find: () => Promise<Dial>): Dial {
  let known: Dial | undefined;
  return async () => {
    const taken = known === undefined ? null : await timely(known).catch(() => null);
    if (taken !== null) return taken;
    const found = await find();
    const stream = await timely(found);
    known = found;
    return stream;
  };
}

/** Connections to whichever member takes them: the one that did so last, as long as it does. Rejects with what each of them said. */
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
    throw new Error(`no member takes a connection: ${[...new Set(reasons)].join('; ')}`);
  };
}

function timely(dial: Dial): Promise<Duplex> {
  return withTimeout(dial(), {
    limitMs: takenMs,
    because: () => 'the machine does not answer',
    late: (stream) => void stream.destroy(),
  });
}
