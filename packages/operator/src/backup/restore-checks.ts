import { readCredentialsExpiry, type RestoreEntry } from '@moult/aws/internal';
import { defaultSettings, spanText } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { adviseExpiry } from '../provisioned/rollout/expired-certificates.js';
import { readCurrentStackState, type AccountSession } from '../provisioned/session/cluster-session.js';

/**
 * How long credentials must last (ms): as long as an upgrade requires before it stops a member. A large restore can outlast every session
 * that a role allows, so requiring its whole duration would make it impossible.
 */
const neededMs = Math.max(...Object.values(defaultSettings.deadlinesMs));

/**
 * Safety rule: a restore does not begin with credentials that are about to expire, because the members would stay stopped. One that is past
 * its preparation gets only the warning, because a refusal would prolong the downtime.
 * @throws {CommandFailed} (4)
 */
export async function checkCredentials(
  { clients, now, say }: AccountSession,
  resumed: RestoreEntry | null,
): Promise<void> {
  const at = now().getTime();
  const end = await readCredentialsExpiry(clients.ec2Reads, { now: at, neededMs: Infinity });
  if (end === 'never') return;
  const left = spanText(Math.max(0, Math.floor((end - at) / 60_000)) * 60_000);
  const expiry = `AWS credentials expire in ${left}, and cannot be renewed.`;
  if (end - at < neededMs && ['create', 'prepare'].includes(resumed?.stage ?? 'prepare')) {
    const because = `The ${expiry} A restore needs at least ${spanText(neededMs)}. Get new ones, then repeat the command.`;
    throw CommandFailed.of('credentials-expiring', 4, because);
  }
  say(`warning: the ${expiry} If the restore takes longer, the cluster may be down until you resume it.`);
}

/**
 * Safety rule: a restore stops no member that could not rejoin because its certificate has expired.
 * @throws {CommandFailed} (4)
 */
export async function checkCertificates(session: AccountSession): Promise<void> {
  const expired = await adviseExpiry(session);
  // Certificates name the stack's addresses, so those of a destroyed cluster can be replaced only after the restore has applied it again.
  if (expired === null || ((await readCurrentStackState(session))?.description ?? null) === null) return;
  const lines = [...expired.problems, 'Repeat the restore afterwards, even if members are still unhealthy.'];
  throw CommandFailed.of('certificates-expired', 4, lines, expired.next);
}
