import type { CallOptions } from '@moult/member-probe';
import type { MemberWork } from '@moult/rolling-upgrade';
import { z } from 'zod';
import { type MemberFacts, select } from '../client/facts.js';
import { asText, type CqlMember } from '../client/member.js';

const task = z.object({ task_id: asText, kind: z.string(), completion_ratio: z.number().nullable() });

/**
 * The work that one member does for others: replaying hints, and comparing data for the repair that ends a rebuild. The rebuilt node accepts
 * no query meanwhile, so a repair is reported for every unreachable node; the engine counts it only for one that it rebuilds.
 */
export async function readWork(
  member: Pick<CqlMember, 'run'>,
  { node: peer, hints }: Pick<MemberFacts, 'hints' | 'node'>,
  unreachable: readonly string[],
  limits: CallOptions,
): Promise<readonly MemberWork[]> {
  const tasks =
    unreachable.length === 0
      ? []
      : await member.run(select('system_views.sstable_tasks', task), limits).catch(() => []);
  const repairs = tasks
    .filter(({ kind }) => kind === 'validation')
    .map((one) => ({
      task: one.task_id,
      done: one.completion_ratio ?? 0,
      says: `comparing data with ${peer}`,
    }));
  return [
    ...unreachable.flatMap((node) => repairs.map((one) => ({ node, ...one }))),
    ...hints.map(({ node, files }) => ({
      node,
      task: peer,
      done: -files,
      says: `hint files on ${peer}: ${String(files)}`,
    })),
  ];
}
