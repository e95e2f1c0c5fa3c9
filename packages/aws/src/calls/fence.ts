import type { Call } from '@moult/rolling-upgrade/internal';
import { wrapSend } from './around-send.js';

/** The lease expired before a call could be sent, so another runner may be active. */
export class LeaseEnded extends Error {
  override readonly name = 'LeaseEnded';
  /** `yes` if an earlier attempt of the same call was sent, in which case its outcome is unknown. */
  readonly sent: 'yes' | 'no';
  constructor(sent: 'yes' | 'no') {
    super('The lease expired before the call could be sent.');
    this.sent = sent;
  }
}

/**
 * Makes a command throw {@link LeaseEnded} instead of being sent once the lease has expired. The check runs on each attempt, after
 * credentials are resolved and the request is signed, so it also stops a runner that was suspended (laptop sleep, SIGSTOP).
 */
export function fenced<Command extends object>(
  command: Command,
  call: Pick<Call, 'notAfter'>,
  now: () => number,
): Command {
  let sent: 'yes' | 'no' = 'no';
  wrapSend(command, 'moult-lease-fence', (next) => async (args) => {
    if (now() >= call.notAfter) throw new LeaseEnded(sent);
    sent = 'yes';
    return next(args);
  });
  return command;
}
