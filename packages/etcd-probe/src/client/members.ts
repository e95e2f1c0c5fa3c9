import type { CallOptions } from '@moult/member-probe';
import { z } from 'zod';
import { askFor, type Caller } from './ask.js';
import { isUnknownCall } from './refusal.js';
import { id } from './wire.js';

/** One entry of a member's list of members. */
export interface ListedMember {
  readonly id: string;
  /** Null if the member was added but has never started. */
  readonly name: string | null;
  readonly learner: boolean;
  readonly peerUrls: readonly string[];
}

const list: z.ZodType<readonly ListedMember[]> = z
  .object({
    members: z
      .array(
        z.object({
          ID: id,
          name: z.string().default(''),
          isLearner: z.boolean().default(false),
          peerURLs: z.array(z.string()).default([]),
        }),
      )
      .min(1),
  })
  .transform(({ members }) =>
    members.map(({ ID, name, isLearner, peerURLs }) => ({
      id: ID,
      name: name === '' ? null : name,
      learner: isLearner,
      peerUrls: peerURLs,
    })),
  );

/** Lists the members from this member's own data. By default, 3.5 and later would need a quorum for it. */
export function listMembers(caller: Caller, options: CallOptions): Promise<readonly ListedMember[]> {
  return askFor(caller, { ...options, path: '/v3/cluster/member/list', body: { linearizable: false } }, list);
}

/** An active alarm on a member. */
export interface Alarm {
  readonly memberId: string;
  readonly alarm: string;
}

const alarms: z.ZodType<readonly Alarm[]> = z
  .object({ alarms: z.array(z.object({ memberID: id, alarm: z.string() })).default([]) })
  .transform((read) => read.alarms.map(({ memberID, alarm }) => ({ memberId: memberID, alarm })));

/** Lists the cluster's alarms. Even this read adds a Raft log entry, so polling uses `status.errors` instead. */
export function listClusterAlarms(caller: Caller, options: CallOptions): Promise<readonly Alarm[]> {
  return askFor(caller, { ...options, path: '/v3/maintenance/alarm', body: { action: 'GET' } }, alarms);
}

/** Clears an alarm, also one of a member that no longer exists. */
export async function disarmAlarm(caller: Caller, { memberId, alarm }: Alarm): Promise<void> {
  const body = { action: 'DEACTIVATE', memberID: memberId, alarm };
  await askFor(caller, { path: '/v3/maintenance/alarm', body }, alarms);
}

/** The outcome of a leadership transfer. */
export type Transfer = 'transferred' | 'unsupported';

/** Transfers leadership to the member with this id. Only the leader accepts the request. Since etcd 3.3. */
export async function transferLeader(
  caller: Caller,
  targetId: string,
  options: CallOptions,
): Promise<Transfer> {
  const question = { ...options, path: '/v3/maintenance/transfer-leadership', body: { targetID: targetId } };
  try {
    await askFor(caller, question, z.object({}));
    return 'transferred';
  } catch (error) {
    if (isUnknownCall(error)) return 'unsupported';
    throw error;
  }
}
