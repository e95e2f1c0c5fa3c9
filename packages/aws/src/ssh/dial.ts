import { poll, type PollResult } from '../wait/poll.js';
import { connect } from './connect.js';
import type { SshSession, SshTarget } from './session.js';
import { SshFailed } from './ssh-failed.js';

/**
 * Retries an SSH login while an instance boots, until the deadline (ms). A wrong host key or an invalid private key fails immediately. A
 * refused key is retried, because sshd may start before the first boot has installed it.
 */
export async function dial(
  target: SshTarget,
  polling: {
    readonly deadlineMs: number;
    readonly everyMs?: number;
    readonly signal?: AbortSignal | undefined;
    /** Called with the reason after every failed attempt. */
    readonly tell?: ((seen: string) => void) | undefined;
  },
): Promise<SshSession> {
  return poll<SshSession>(
    async (signal): Promise<PollResult<SshSession>> => {
      try {
        return { kind: 'done', value: await connect(target, { signal }) };
      } catch (error) {
        if (error instanceof SshFailed && error.repeating === 'may-help') {
          return { kind: 'not-yet', because: error.message };
        }
        throw error;
      }
    },
    {
      what: `a login on ${target.name}`,
      everyMs: polling.everyMs ?? 500,
      deadlineMs: polling.deadlineMs,
      signal: polling.signal,
      tell: polling.tell,
      isFatal: (error) => error instanceof SshFailed,
    },
  );
}
