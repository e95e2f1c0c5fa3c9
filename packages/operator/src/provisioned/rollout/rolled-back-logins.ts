import type { ClusterDescription } from '@moult/cluster-stack/internal';
import { errorMessage, type Plan } from '@moult/rolling-upgrade/internal';
import { CommandFailed, poll } from '@moult/service';
import { RestoredLogins } from '../logins/restored-logins.js';
import { accessContext } from '../session/cluster-secrets.js';
import { secretsOf, type ClusterSession } from '../session/cluster-session.js';
import { openObservedCluster } from './open-run.js';

/** The members were healthy a moment ago, so this only has to outlast a failover (ms). */
const deadlineMs = 60_000;

/**
 * Treats the logins as a restore does, if this finished run has returned to the data from before a conversion. Idempotent.
 * @throws {CommandFailed} (1) if a revoked login may still work.
 */
export async function settleRolledBackLogins(
  session: ClusterSession,
  description: ClusterDescription,
  { conversion, hash }: Pick<Plan, 'conversion' | 'hash'>,
): Promise<void> {
  if (conversion?.way !== 'back') return;
  const { environment } = session.config;
  const at = session.now().toISOString();
  const logins = RestoredLogins.open(session, { restore: hash, environment, at, saved: new Map() });
  if (logins === null) return;
  await using opened = await openObservedCluster(session, description);
  const context = accessContext(secretsOf(session), description, opened.reach, session.now());
  const settle = async (): Promise<{ readonly kind: 'done'; readonly value: null }> => {
    await logins.revoke(context);
    await logins.settleGrants(context);
    return { kind: 'done', value: null };
  };
  await poll(settle, { what: 'the revocations', everyMs: 1_000, deadlineMs }).catch((error: unknown) => {
    throw CommandFailed.of('access-refused', 1, [
      `The rollback is complete, but logins that were revoked since the upgrade may work again: ${errorMessage(error)}`,
      `Revoke each of them again: ${session.hints.other('access', 'end NAME').text}`,
    ]);
  });
}
