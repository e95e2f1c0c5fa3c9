import { errorMessage } from '@moult/rolling-upgrade/internal';
import {
  type AlarmContext,
  type ClusterConnection,
  type ConfiguredSettings,
  type DataLimits,
  type LimitVerdict,
  poll,
} from '@moult/service';
import { connectToEtcd } from '../access/reach.js';
import type { MemberStatus } from '../client/status.js';
import { adviseShrinking } from '../health/etcdctl.js';
import { clearAlarms } from './alarms.js';

const setting = 'quota-backend-bytes';
const mib = 2 ** 20;

/** etcd's default quota and request limit: https://etcd.io/docs/v3.5/dev-guide/limit/ */
const [defaultQuota, requestBytes] = [2048 * mib, 1.5 * mib];

/** A new quota must leave the database room to grow by a tenth while the nodes are replaced. */
const headroom = 1.1;

/** Deadlines (ms) of a query, and of a restart, during which etcd reads its whole database. */
const [queryMs, restartMs] = [10_000, 600_000];

interface Member extends MemberStatus {
  readonly node: string;
  readonly quota: number;
}

/** etcd's quota. A member that exceeds its own raises NOSPACE, after which the whole cluster refuses writes. */
export const etcdQuota: DataLimits = {
  check: async (connection, settings) => {
    const read = await Promise.allSettled(connection.nodes.map((node) => readMember(connection, node)));
    const members = read.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
    const failed = read.find((one) => one.status === 'rejected');
    if (members.length > 0)
      return judgeQuota(members, quotaOf(settings), failed === undefined && haveLeader(members));
    return {
      kind: 'unknown',
      because: `Cannot compare the database with ${setting}: ${errorMessage(failed?.reason)}.`,
    };
  },
  clearAlarm,
  checkSnapshot: (bytes, settings) =>
    bytes + requestBytes <= quotaOf(settings) ? null : describeShortage(bytes, quotaOf(settings)),
};

/** The quota in bytes. etcd uses its default for 0, and has no quota if the value is negative. */
function quotaOf(settings: ConfiguredSettings): number {
  const value = Number(settings[setting] ?? 0);
  if (value < 0) return Infinity;
  return value > 0 ? value : defaultQuota;
}

const neededFor = (bytes: number): number => Math.ceil((bytes * headroom + requestBytes) / mib) * mib;
const isNoSpace = (error: string): boolean => error.endsWith('alarm:NOSPACE');

function describeShortage(bytes: number, quota: number): string {
  return `The database has ${(bytes / mib).toFixed(0)} MiB, too much for a quota of ${(quota / mib).toFixed(0)} MiB, at which etcd refuses all writes. It needs ${setting} of at least ${String(neededFor(bytes))}.`;
}

/** Safety rule: a quota is never lowered to less than the largest database needs. `isWhole`: all members follow one leader. */
function judgeQuota(members: readonly Member[], wanted: number, isWhole: boolean): LimitVerdict {
  const bytes = Math.max(...members.map(({ dbBytes }) => dbBytes));
  const errors = members.flatMap((one) => one.errors);
  const isFull = isWhole && errors.length > 0 && errors.every(isNoSpace);
  if (wanted >= neededFor(bytes)) {
    const says = `The alarm NOSPACE is cleared before any node is replaced: members with a lower ${setting} restart with the new one, one at a time.`;
    return isFull ? { kind: 'cures', says } : { kind: 'fits' };
  }
  if (!isFull && members.every(({ quota }) => quota <= wanted)) return { kind: 'fits' };
  const remedy = `Set that in service.settings and apply it, or delete keys and shrink the database. ${adviseShrinking('connect')}`;
  return { kind: 'refused', because: `${describeShortage(bytes, wanted)} ${remedy}` };
}

async function readMember(connection: ClusterConnection, node: string): Promise<Member> {
  const client = await connectToEtcd(connection, node);
  const limits = { deadlineMs: Math.max(queryMs, connection.memberMs ?? 0) };
  return { ...(await client.status(limits)), node, quota: (await client.quotaBytes?.(limits)) ?? Infinity };
}

function haveLeader(members: readonly Member[]): boolean {
  return members.every(({ leaderId }) => leaderId !== null && leaderId === members[0]?.leaderId);
}

async function clearAlarm(
  connection: ClusterConnection,
  settings: ConfiguredSettings,
  { say, signal }: AlarmContext,
): Promise<void> {
  const wanted = quotaOf(settings);
  // Safety rule: a member restarts only while all members follow one leader, so that the cluster keeps serving reads.
  const waitUntil = (what: string, holds: (member: Member) => boolean): Promise<Member[]> =>
    poll<Member[]>(
      async () => {
        const value = await Promise.all(connection.nodes.map((node) => readMember(connection, node)));
        if (haveLeader(value) && value.every(holds)) return { kind: 'done', value };
        return { kind: 'not-yet', because: value.flatMap(({ errors }) => errors)[0] ?? 'no common leader' };
      },
      { what, everyMs: 500, deadlineMs: restartMs, signal },
    );
  const leads = (one: Member): number => Number(one.leaderId === one.memberId);
  const lower = (await waitUntil('a leader', () => true)).filter(({ quota }) => quota < wanted);
  for (const { node } of lower.toSorted((one, other) => leads(one) - leads(other))) {
    signal.throwIfAborted();
    const ended = await connection.run?.(node, { text: raiseScript(wanted), deadlineMs: restartMs });
    if (ended?.code !== 0)
      throw new Error(`${node} could not restart: ${ended?.stderr ?? 'it runs no scripts'}`);
    await waitUntil(
      `${node} to rejoin with the new quota`,
      (one) => one.node !== node || one.quota >= wanted,
    );
    say(`${node} runs with the new ${setting}`);
  }
  await clearAlarms(connection);
  await waitUntil('the alarm to clear', ({ errors }) => !errors.some(isNoSpace));
  say('the alarm NOSPACE is cleared');
}

/** Overrides the image's quota until the instance is replaced. The drop-in's name sorts after those of the image. */
function raiseScript(quota: number): string {
  return `set -eu
cat >/usr/lib/moult/raise-quota <<'END'
merged=$(jq '."${setting}" = ${String(quota === Infinity ? -1 : quota)}' /run/etcd/config.json)
printf '%s\\n' "$merged" >/run/etcd/config.json
END
mkdir -p /etc/systemd/system/etcd.service.d
printf '[Service]\\nExecStartPre=+/bin/sh -e /usr/lib/moult/raise-quota\\n' >/etc/systemd/system/etcd.service.d/zz-quota.conf
systemctl daemon-reload
systemctl restart etcd.service
`;
}
