import type { CallOptions } from '@moult/member-probe';
import type { MemberWork } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { type MemberFacts, select } from '../client/facts.js';
import { asText, type CqlMember } from '../client/member.js';

const task = z.object({ task_id: asText, kind: z.string(), completion_ratio: z.number().nullable() });

const stream = z.object({
  id: asText,
  status: z.string().nullable(),
  progress_percentage: z.number().nullable(),
});

/** The work that one member does for others: replaying hints, and comparing and streaming data for the nodes in `repairing`. */
export async function readWork(
  member: Pick<CqlMember, 'run'>,
  { node: peer, hints }: Pick<MemberFacts, 'hints' | 'node'>,
  repairing: readonly string[],
  limits: CallOptions,
): Promise<readonly MemberWork[]> {
  const [tasks, streams] =
    repairing.length === 0
      ? [[], []]
      : await Promise.all([
          member.run(select('system_views.sstable_tasks', task), limits).catch(() => []),
          member.run(select('system_views.streaming', stream), limits).catch(() => []),
        ]);
  const repairs = [
    ...tasks
      .filter(({ kind }) => kind === 'validation')
      .map((one) => ({
        task: one.task_id,
        done: one.completion_ratio ?? 0,
        says: `comparing data with ${peer}`,
      })),
    ...streams
      .filter(({ status }) => status === 'start')
      .map((one) => ({
        task: `${peer} ${one.id}`,
        done: one.progress_percentage ?? 0,
        says: `streaming data with ${peer}`,
      })),
  ];
  return [
    ...repairing.flatMap((node) => repairs.map((one) => ({ node, ...one }))),
    ...hints.map(({ node, files }) => ({
      node,
      task: peer,
      done: -files,
      says: `hint files on ${peer}: ${String(files)}`,
    })),
  ];
}
