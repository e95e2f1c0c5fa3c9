import { CommandFailed } from '@moult/service';
import { type CommandStart, withCloud } from '../../account/command-setup.js';
import { TerraformFailed } from '../terraform/terraform.js';
import type { ClusterSession } from './cluster-session.js';
import { openSession, type SessionOptions } from './open-session.js';

/** A command on a provisioned cluster. A cluster definition and a release both map to it. */
export type ProvisionedStart = CommandStart &
  Pick<SessionOptions, 'auth' | 'checks' | 'config' | 'home' | 'lifetime' | 'release'>;

/** Runs `work` with the options for opening a session. */
export function withStartedCommand<Value>(
  start: ProvisionedStart,
  work: (options: SessionOptions) => Promise<Value>,
): Promise<Value> {
  const { say, onEvent } = start.frontend;
  return withCloud(start, async (cloud, interrupts) => {
    try {
      return await work({ ...start, cloud, interrupts, say, onEvent });
    } catch (error) {
      if (!(error instanceof TerraformFailed)) throw error;
      const sentences = [`terraform: ${error.message}`, error.advice, `log:  ${error.log}`];
      throw CommandFailed.of('terraform-failed', 1, sentences, start.hints.again);
    }
  });
}

/** Opens the session of a command, runs `work`, and closes the session again. */
export async function withOpenSession<Value>(
  options: SessionOptions,
  work: (session: ClusterSession) => Promise<Value>,
): Promise<Value> {
  await using session = await openSession(options);
  // `return await` is required, because the session is closed when the function returns.
  return await work(session);
}
