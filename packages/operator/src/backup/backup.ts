import { isDeepStrictEqual } from 'node:util';
import type { BackupManifest } from '@moult/aws/internal';
import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { CommandFailed } from '@moult/service';
import { assignCommand } from '../provisioned/session/admit-session.js';
import {
  readCurrentStackState,
  type ClusterSession,
  type MemberSession,
} from '../provisioned/session/cluster-session.js';
import { takeBackup } from './take-backup.js';

/** How many days a backup is kept unless the operator says otherwise. */
export const defaultKeepDays = 30;

/**
 * Takes the backup that precedes a change, and resolves once it is stored. The caller has opened SSH.
 * @throws {CommandFailed} (4) if another command has changed the Terraform stack meanwhile, which the caller's rollout relies on.
 */
export async function backUpBeforeChange(session: ClusterSession, stack: ClusterDescription): Promise<void> {
  const readApplied = async (): Promise<unknown> => (await readCurrentStackState(session))?.description;
  const applied = await readApplied();
  const manifest = await takeBackup(assignCommand(session, 'backup'), {
    keepDays: defaultKeepDays,
    readStack: () => Promise.resolve(stack),
  }).catch((error: unknown) => {
    throw addDecliningOption(session, error);
  });
  session.say(storedLine(manifest));
  if (isDeepStrictEqual(await readApplied(), applied)) return;
  const because = 'Another command has changed the cluster during the backup, so this one has not continued.';
  throw CommandFailed.of('stale-plan', 4, because, session.hints.other('plan'));
}

/** Any error but a refusal keeps its type, from which the command line derives its explanation. */
function addDecliningOption({ say, interrupts }: MemberSession, error: unknown): unknown {
  if (interrupts.first.aborted) return error;
  const advice = 'The backup has failed. To continue without one, repeat the command with --no-backup.';
  if (error instanceof CommandFailed)
    return CommandFailed.of(error.reasons, error.exitCode, [...error.sentences, advice], error.step);
  say(advice);
  return error;
}

/** The line that reports a stored backup. Pure. */
export function storedLine({ id, expires }: BackupManifest): string {
  return `backup ${id} is stored and verified, and is kept until ${expires}`;
}
