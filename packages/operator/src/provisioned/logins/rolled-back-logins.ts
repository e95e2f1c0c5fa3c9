import { errorMessage, type Plan } from '@moult/rolling-upgrade';
import { type AccessContext, CommandFailed } from '@moult/service';
import type { ClusterSession } from '../session/cluster-session.js';
import { RestoredLogins } from './restored-logins.js';

/**
 * Treats the logins as a restore does, if this run has returned to the data from before a conversion.
 * @throws {CommandFailed} (1) if a revoked login may still work.
 */
export async function settleRolledBackLogins(
  session: ClusterSession,
  context: AccessContext,
  { conversion, hash }: Pick<Plan, 'conversion' | 'hash'>,
): Promise<void> {
  if (conversion?.way !== 'back') return;
  const { environment } = session.config;
  const at = session.now().toISOString();
  const logins = RestoredLogins.open(session, { restore: hash, environment, at, saved: new Map() });
  if (logins === null) return;
  try {
    await logins.revoke(context);
    await logins.settleGrants(context);
  } catch (error) {
    throw CommandFailed.of('access-refused', 1, [
      `The rollback is complete, but logins that were revoked since the upgrade may work again: ${errorMessage(error)}`,
      `Revoke each of them again: ${session.typed.other('access', 'end NAME')}`,
    ]);
  }
}
