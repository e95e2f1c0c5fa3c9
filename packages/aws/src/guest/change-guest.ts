import { errorMessage, type Outcome } from '@moult/rolling-upgrade/internal';
import { failureOf } from '../calls/failure-of.js';
import { LeaseEnded } from '../calls/fence.js';
import type { SshSession } from '../ssh/session.js';
import { SshFailed } from '../ssh/ssh-failed.js';
import { queryGuest, type GuestQuery } from './query-guest.js';
import { guestAnswerSchema } from './protocol.js';

/**
 * The timeout for a script on an instance (ms). Scripts give up by themselves after about 14 s, and the rest of the engine's call timeout
 * (`callMs`, 20 s) is for connecting.
 */
const askMs = 16_000;

/** The SSH connection to one instance. */
interface GuestConnection {
  open(): Promise<SshSession>;
  /** Forgets a session that no longer works. */
  drop(): void;
}

/** Runs a mutating script on an instance, unless the lease has expired. Failures are returned as outcomes, never thrown. */
export async function changeGuest(
  route: GuestConnection,
  what: Pick<GuestQuery<unknown>, 'script' | 'arguments'>,
  lease: { readonly notAfter: number; readonly now: () => number },
): Promise<Outcome> {
  let session: SshSession;
  try {
    session = await route.open();
  } catch (error) {
    const because = errorMessage(error);
    const isUseless =
      error instanceof SshFailed && error.failure === 'authentication' && error.repeating === 'is-useless';
    return { kind: isUseless ? 'refused' : 'again', because };
  }
  if (lease.now() >= lease.notAfter) return failureOf(new LeaseEnded('no'));
  try {
    return await queryGuest(session, { ...what, schema: guestAnswerSchema, deadlineMs: askMs });
  } catch (error) {
    route.drop();
    return { kind: 'unknown', because: errorMessage(error) };
  }
}
