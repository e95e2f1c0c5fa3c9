import type { CallOptions } from '@moult/member-probe';
import { type ClusterConnection, poll } from '@moult/service';
import { z } from 'zod';
import { resolveDatabaseAccess, openPatroni } from '../client/member.js';
import { changeSettings, type ClusterSettings, readPatroniSettings } from '../client/patroni.js';
import { runInSession } from '../client/session.js';

/** The deadline of each request, and of the wait until Patroni has loaded the hook (ms). A change wakes Patroni at once. */
const deadlineMs = 10_000;

const socketQuery = `select btrim(split_part(current_setting('unix_socket_directories'), ',', 1)) as folder
  where exists (select from pg_replication_slots where slot_type = 'logical')`;

const socketRows = z.array(z.object({ folder: z.string().regex(/^[\w./-]+$/) }));
const withHook = z.object({ postgresql: z.object({ before_stop: z.string().min(1) }) });

/** The timeouts are short, because Patroni also runs the hook before it demotes a primary that has lost its lock. */
function buildHook(folder: string): string {
  const connection = `host=${folder} dbname=postgres connect_timeout=2 options=--statement_timeout=1s`;
  const statement =
    "select pg_terminate_backend(active_pid) from pg_replication_slots where slot_type = 'logical'";
  return `psql -XAtq -d "${connection}" -c "${statement}"`;
}

function hasHook(settings: ClusterSettings): boolean {
  return withHook.safeParse(settings).success;
}

/**
 * Makes Patroni disconnect the consumers of logical slots before it stops PostgreSQL, if the member has such slots. An operator's own
 * `before_stop` stays. Safety rule: PostgreSQL refuses all clients but does not stop until each consumer has confirmed its last change, and
 * no standby is promoted meanwhile.
 */
export async function ensureStopHook(
  connection: ClusterConnection,
  node: string,
  limits: CallOptions = {},
): Promise<void> {
  const options = { deadlineMs, ...limits };
  const asked = { member: node, question: 'PostgreSQL, logical slots' };
  const [socket] = socketRows.parse(
    await runInSession(
      await resolveDatabaseAccess(connection, node),
      { ...options, asked, shared: 'yes' },
      ({ query }) => query(socketQuery),
    ),
  );
  if (socket === undefined) return;
  const api = await openPatroni(connection, node);
  if (hasHook(await readPatroniSettings(api, options))) return;
  await changeSettings(api, { postgresql: { before_stop: buildHook(socket.folder) } }, options);
  await poll(
    async () =>
      hasHook(await readPatroniSettings(api, options))
        ? { kind: 'done', value: null }
        : { kind: 'not-yet', because: 'it has not loaded before_stop' },
    { what: `Patroni on ${node}`, everyMs: 200, deadlineMs, signal: limits.signal },
  );
}
