import type { CallOptions } from '../ask/within-deadline.js';
import type { DriverContext } from './options.js';

/** A member that reports being the leader. */
interface Leading {
  readonly term: number;
}

/** The leader's node and client, and its own report. */
export type LeaderFound<Client, Report extends Leading> = Report & {
  readonly node: string;
  readonly client: Client;
};

/**
 * The node that reports being the leader in the highest term, or null. `ask` returns null for a follower. Changes are sent to the leader
 * because a follower would forward them, or hold them while there is no leader.
 */
export async function findLeader<Client, Said extends Leading>(
  context: Pick<DriverContext<Client>, 'nodes' | 'connect' | 'questionMs'>,
  signal: AbortSignal,
  ask: (client: Client, options: CallOptions, node: string) => Promise<Said | null>,
): Promise<LeaderFound<Client, Said> | null> {
  const asked = await Promise.all(
    context.nodes.map(async (node) => {
      try {
        const client = await context.connect(node, signal);
        const said = await ask(client, { signal, deadlineMs: context.questionMs }, node);
        return said === null ? null : { ...said, node, client };
      } catch {
        signal.throwIfAborted();
        return null;
      }
    }),
  );
  const leaders = asked.filter((one) => one !== null).sort((a, b) => b.term - a.term);
  return leaders[0] ?? null;
}
