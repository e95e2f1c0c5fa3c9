import type { CallOptions } from '@moult/member-probe';
import type { PostgresClient } from '../client/client.js';
import { PostgresRefused } from '../client/refusal.js';

/** The SQLSTATE of a write to a standby (read_only_sql_transaction): https://www.postgresql.org/docs/current/errcodes-appendix.html */
const readOnly = '25006';

/**
 * Wraps the clients so that each writes through the current primary, like an application with a multi-host connection. The last known
 * primary is tried first.
 */
export function throughLeader(clients: readonly PostgresClient[]): readonly PostgresClient[] {
  let last = 0;
  const change = async <T>(act: (client: PostgresClient) => Promise<T>, more: CallOptions): Promise<T> => {
    let error: unknown = new Error('no member accepts writes');
    for (let tried = 0; tried < clients.length; tried += 1) {
      const at = (last + tried) % clients.length;
      const client = clients[at];
      if (client === undefined) break;
      try {
        const result = await act(client);
        last = at;
        return result;
      } catch (failed) {
        more.signal?.throwIfAborted();
        error = failed;
        // Retry only on a standby's refusal. After any other error the write may have succeeded, and a retry would hide that.
        if (!(failed instanceof PostgresRefused && failed.code === readOnly)) {
          last = (at + 1) % clients.length;
          throw failed;
        }
      }
    }
    throw error;
  };
  return clients.map((client) => ({
    ...client,
    writeKey: (write, more = {}) => change((leader) => leader.writeKey(write, more), more),
    deleteKey: (key, more = {}) => change((leader) => leader.deleteKey(key, more), more),
  }));
}
