import { done } from '@moult/rolling-upgrade';
import type { ClusterConnection, Finalization } from '@moult/service';
import type { Description } from './format/description.js';
import { fill } from './format/placeholders.js';
import { CallRefused, isRejected } from './members/answer.js';
import { ChangeSender } from './members/changes.js';
import { splitVersion } from './members/conclude.js';
import type { QueryContext } from './members/query.js';
import { timeoutMsOf } from './rules.js';

/** The time for all members to report a finalization after its call (ms). */
const spreadMs = 120_000;

/** Builds the capability `finalization` from a description's `finalize`. */
export function buildFinalization(
  { call, change, refusalExitCode }: NonNullable<Description['finalize']>,
  contextFor: (connection: ClusterConnection) => QueryContext,
): Finalization {
  const senders = new WeakMap<ClusterConnection, ChangeSender>();
  return {
    deadlineMs: timeoutMsOf(call) + spreadMs,
    pending: ({ members, facts }) => {
      const versions = members.flatMap(({ answer }) => (answer.kind === 'answered' ? answer.version : []));
      const target = versions.sort((a, b) => a.localeCompare(b, 'en', { numeric: true })).at(-1);
      if (target === undefined || facts?.['finalized'] === 'yes') return null;
      return {
        target,
        change: fill(change, new Map(Object.entries({ ...splitVersion(target) }))) ?? change,
        consequence: 'Afterwards, the cluster cannot be rolled back to an earlier release series.',
      };
    },
    apply: async (connection, target, lease) => {
      const sender = senders.get(connection) ?? new ChangeSender(contextFor(connection));
      senders.set(connection, sender);
      const values = { ...splitVersion(target) };
      const attempt = { hasFailed: false };
      const outcome = await sender.send(
        {
          key: target,
          change: call,
          // Only a refusal of the first request leaves a rollback possible, and a command may run several slow tools before it refuses.
          waitMs: Math.max(0, lease.notAfter - connection.now()),
          send: (member, input) =>
            member.send(call, { ...input, values }).then(
              () => done(),
              (error: unknown) => {
                if (
                  error instanceof CallRefused &&
                  error.exit !== undefined &&
                  error.exit === refusalExitCode
                )
                  return { kind: 'refused', because: error.says } as const;
                attempt.hasFailed = !isRejected(error);
                throw error;
              },
            ),
        },
        lease,
      );
      // Safety rule: `refused` promises that nothing has changed, which a first attempt that timed out cannot.
      return outcome.kind === 'refused' && attempt.hasFailed ? { ...outcome, kind: 'unknown' } : outcome;
    },
  };
}
