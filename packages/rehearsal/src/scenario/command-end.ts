import type { ClusterSession } from '@moult/operator/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed, type ExitCode } from '@moult/service';

/** A command's exit code and error message. */
export interface CommandEnd {
  readonly code: ExitCode;
  /** The error message; null if the command did not throw. */
  readonly says: string | null;
}

/**
 * Runs a command and returns any failure as a value, because a rehearsal must report it. Rejects only after an interrupt, when no report is
 * written.
 */
export async function runToEnd(
  session: ClusterSession,
  command: (session: ClusterSession) => Promise<ExitCode>,
): Promise<CommandEnd> {
  try {
    return { code: await command(session), says: null };
  } catch (error) {
    if (session.interrupts.readStopRequest() !== 'none') throw error;
    const says = errorMessage(error);
    return { code: error instanceof CommandFailed ? error.exitCode : 1, says };
  }
}

/** Describes a command's exit code and error. Pure. */
export function describeCommandEnd({ code, says }: CommandEnd): string {
  return says === null ? `exit code ${String(code)}` : `exit code ${String(code)}: ${says}`;
}
