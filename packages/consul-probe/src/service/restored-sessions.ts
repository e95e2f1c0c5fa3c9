import type { RestoreContext } from '@moult/service';
import { z } from 'zod';
import { apiPort } from '../access/consul-api.js';
import { ask, askFor } from '../client/ask.js';
import { readSessions, type StoredSession } from '../snapshot/contents.js';
import { takeSnapshot } from './loader.js';
import { openManager } from './manager.js';
import { formatApiCall } from './server-commands.js';

/** How many sessions are ended at once, and how many of a session's locks are named. */
const [atOnce, namedLocks] = [10, 10];

const sessionsSchema = z.array(z.object({ ID: z.string() }));

const wouldDeleteKeys = ({ deletesKeys, locks }: StoredSession): boolean => deletesKeys && locks.length > 0;

/**
 * Ends the restored sessions, whose locks may have passed to other clients since, and returns the lines that list them. Safety rule: a
 * session stays if its end would delete keys, because those are restored data.
 */
export async function endRestoredSessions(context: RestoreContext): Promise<readonly string[]> {
  const caller = await openManager(context);
  const readLive = async (): Promise<readonly StoredSession[]> => readSessions(await takeSnapshot(caller));
  // The servers have started from a copy of a volume if there is no snapshot.
  const restored = context.snapshot.byteLength > 0 ? await readSessions(context.snapshot) : await readLive();
  // Clients are served already, so a session that deletes its keys may have taken a lock since.
  const isIdle = ({ deletesKeys, locks }: StoredSession): boolean => deletesKeys && locks.length === 0;
  const live = new Map((restored.some(isIdle) ? await readLive() : []).map((one) => [one.id, one]));
  const sessions = restored.map((one) => (isIdle(one) ? (live.get(one.id) ?? one) : one));
  // The idle ones come first, because their clients may be waiting for the locks that the others release.
  for (const group of [sessions.filter(isIdle), sessions.filter(({ deletesKeys }) => !deletesKeys)])
    for (let first = 0; first < group.length; first += atOnce) {
      const paths = group.slice(first, first + atOnce).map(({ id }) => `/v1/session/destroy/${id}`);
      await Promise.all(paths.map((path) => ask(caller, { method: 'PUT', path })));
    }
  const remaining = await askFor(caller, { method: 'GET', path: '/v1/session/list' }, sessionsSchema);
  return describeSessions(sessions, new Set(remaining.map(({ ID }) => ID)));
}

/** Lists the restored sessions, and says what their clients need. `remaining` are the ids of those that still exist. Pure. */
function describeSessions(
  sessions: readonly StoredSession[],
  remaining: ReadonlySet<string>,
): readonly string[] {
  if (sessions.length === 0) return [];
  const nodes = [...new Set(sessions.map(({ node }) => node))].toSorted();
  return [
    'The restored data had these sessions:',
    ...sessions.flatMap((session) => describeSession(session, remaining.has(session.id))),
    `Restart the clients of these sessions, on ${nodes.map(quote).join(', ')}, and all clients that have taken a lock since. They may still act as its holder, and a LockIndex can repeat.`,
  ];
}

function describeSession(session: StoredSession, remains: boolean): readonly string[] {
  const { id, name, node, locks } = session;
  const subject = `  ${id} ${quote(name)} on ${quote(node)}`;
  const more = locks.length > namedLocks ? ` and ${String(locks.length - namedLocks)} more` : '';
  const keys = `${locks.slice(0, namedLocks).map(quote).join(', ')}${more}`;
  if (locks.length === 0) return [`${subject} is ended; it held no lock`];
  if (!wouldDeleteKeys(session)) return [`${subject} is ended, which has released ${keys}`];
  if (!remains) return [`${subject} has expired or lost its node, so Consul has deleted ${keys}`];
  return [
    `${subject} holds ${keys} again. It is kept, because its end deletes these keys.`,
    `    To end it, run on a server: ${formatApiCall('PUT', `http://127.0.0.1:${String(apiPort)}/v1/session/destroy/${id}`)}`,
  ];
}

/** Applications choose these names, which may have line breaks. */
function quote(text: string): string {
  return JSON.stringify(text);
}
