import type { RunRecord } from '@moult/aws';
import type { CommandHints } from '../render/command-hints.js';

/** The release of the current command, and how commands are printed. */
export interface RecoveryContext {
  readonly release: string;
  readonly typed: CommandHints;
  /** The command that completes an aborted rollback to a release. Omit to suggest the release's `rollback` or `upgrade` command. */
  readonly finishRollback?: (release: string) => string;
}

/**
 * The command that restores the nodes that an aborted run left out. Pure.
 *
 * An aborted creation is completed. An aborted upgrade is rolled back, because some services change their version only while every member
 * is healthy.
 */
export function recoveryCommand(
  { intent, release, from }: Pick<RunRecord, 'from' | 'intent' | 'release'>,
  context: RecoveryContext,
): string {
  const { typed, finishRollback } = context;
  if (intent === 'create' || intent === 'heal') return typed.by(release, 'create');
  // A rollback to an earlier image of the same release records that image, so running `rollback` again continues it.
  if (intent !== 'rollback' || from !== undefined) return typed.by(release, 'rollback');
  if (finishRollback !== undefined) return finishRollback(release);
  // A rollback to the previous release is run as a command of the newer release that it rolls back from.
  return context.release === release ? typed.by(release, 'upgrade') : typed.other('rollback');
}
