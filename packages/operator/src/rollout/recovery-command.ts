import type { RunRecord } from '@moult/aws';
import type { CommandHints } from '../render/command-hints.js';

/**
 * The command that brings back the nodes that an aborted run has left out; whoever prints one asks here. Pure.
 *
 * What was half created is created; what was half upgraded goes back, because the way forward may be closed to it: some
 * services take a step to another version only while every member is healthy.
 */
export function recoveryCommand(
  { intent, release, from }: Pick<RunRecord, 'from' | 'intent' | 'release'>,
  who: { readonly release: string; readonly typed: CommandHints },
): string {
  if (intent === 'create' || intent === 'heal') return who.typed.by(release, 'create');
  // A rollback within one release records its own target, so running it again continues it.
  if (intent !== 'rollback' || from !== undefined) return who.typed.by(release, 'rollback');
  // A rollback goes to the release before, and is typed with the one it leaves.
  return who.release === release ? who.typed.by(release, 'upgrade') : who.typed.other('rollback');
}
