import { memberDeadlineMs } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import { openFirstReachableTransport, loginOf } from '../access/reach.js';
import { listClusterAlarms, disarmAlarm, listMembers } from '../client/members.js';

/**
 * Clears NOSPACE, which etcd raises again if it still applies, and all alarms of former members, which a snapshot preserves. Safety rule: a
 * current member's CORRUPT alarm stays.
 */
export async function clearAlarms(connection: ClusterConnection): Promise<void> {
  const transport = await openFirstReachableTransport(connection);
  const caller = { transport, login: loginOf(connection), deadlineMs: memberDeadlineMs(connection) };
  const current = (await listMembers(caller, {})).map(({ id }) => id);
  for (const one of await listClusterAlarms(caller, {}))
    if (one.alarm === 'NOSPACE' || !current.includes(one.memberId)) await disarmAlarm(caller, one);
}
