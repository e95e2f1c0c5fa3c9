import { dirname } from 'node:path';
import { processFrontend } from '@moult/cli/internal/output';
import type { ClusterSession, Command, ThrowawayAccess } from '@moult/operator/internal';
import { ClusterError } from '@moult/operator/internal/api';
import { type Caller, execute } from '@moult/operator/internal/cluster';
import type { ExitCode } from '@moult/service';

/** The rehearsal as the caller of a command. It answers every confirmation prompt with yes. */
export function createCaller(
  { interrupts, say, onEvent = () => undefined }: Pick<ClusterSession, 'interrupts' | 'onEvent' | 'say'>,
  locate: Caller['locate'],
): Caller {
  // The rehearsal owns the interrupts, so a command must not dispose of them.
  const openInterrupts = () => ({ ...interrupts, [Symbol.dispose]: () => undefined });
  return {
    locate,
    openFrontend: () => ({ ...processFrontend(), say, onEvent, openInterrupts }),
    confirm: () => Promise.resolve(true),
  };
}

/** Executes a release's command, and rejects with its own error. No flag, variable or file takes part in locating the cluster. */
export async function executeOnRelease<Request extends object, Result>(
  command: Command<Request, Result>,
  request: NoInfer<Request>,
  at: ClusterSession | Pick<ClusterSession, 'cloud' | 'config' | 'hints' | 'interrupts' | 'release' | 'say'>,
): Promise<Result> {
  const { config, release, cloud, hints } = at;
  const access = 'login' in at ? await readAccess(at) : {};
  const home = 'folder' in at && { home: dirname(dirname(at.folder)) };
  // A rehearsal must not wait at a prompt for the credentials' expiry while its instances run.
  const readStart = () => ({ ...access, ...home, config, release, cloud, credentials: undefined });
  const located = { hints, variables: process.env, definition: null, readStart, observers: access };
  const caller = createCaller(at, () => Promise.resolve({ ...located, kind: 'provisioned' }));
  return (await execute(command, request, caller).catch(throwCause)).result;
}

/** The login, the lifetime and the Terraform observers of a throwaway environment, which a command's own session inherits. */
export async function readAccess(
  session: Pick<ClusterSession, 'login'> & Omit<ThrowawayAccess, 'auth'>,
): Promise<ThrowawayAccess> {
  const { cloud, lifetime, onApplied, onTerraformCall } = session;
  return { auth: await session.login(), cloud, lifetime, onTerraformCall, ...(onApplied && { onApplied }) };
}

/** Rethrows the error that made a command fail. A command that has only stopped has no such cause. */
function throwCause(error: unknown): never {
  throw error instanceof ClusterError && 'cause' in error ? error.cause : error;
}

/** The exit code of a command that has finished or stopped. Rejects with the error of one that has failed. */
export function awaitExitCode(command: Promise<unknown>): Promise<ExitCode> {
  return command.then(
    () => 0,
    (error: unknown) =>
      error instanceof ClusterError && !('cause' in error) ? (error.exitCode as ExitCode) : throwCause(error),
  );
}
