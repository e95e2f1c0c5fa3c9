import { type AccessContext, type ApplicationAccess, CommandFailed } from '@moult/service';
import { listIssuedLogins } from '../../provisioned/logins/decide-logins.js';
import { readLoginEntries, recordLoginEvent } from '../../provisioned/logins/login-journal.js';
import type { CommandSession } from '../../provisioned/session/cluster-session.js';

/**
 * Completes a rotation: revokes all logins of an application except its newest.
 * @throws {CommandFailed} (1) if the service cannot revoke single logins, and (4) if the application would keep none.
 */
export async function endEarlierLogins(
  session: CommandSession,
  { logins }: ApplicationAccess,
  context: AccessContext,
  application: string,
): Promise<void> {
  if (typeof logins !== 'object' || logins.areIndependent !== true) {
    const because = `--earlier: ${session.release.service.name} cannot revoke single logins of an application.`;
    throw CommandFailed.of('not-supported', 1, because);
  }
  const present = (await logins.list(context)).filter((login) => login.application === application);
  const issued = listIssuedLogins(await readLoginEntries(session), application);
  const newest = issued.at(-1);
  // Safety rule: a rotation never takes an application's last login.
  if (newest === undefined || !present.some(({ id }) => id === newest)) {
    const next = session.hints.other('access', `issue ${application}`);
    throw CommandFailed.of('access-refused', 4, `${application} has no new login to keep.`, next);
  }
  const earlier = present.filter(({ id }) => id !== newest);
  // The record also covers the logins that a restore has removed, because a newer backup still has them.
  const ids = [...new Set([...earlier.map(({ id }) => id), ...issued])].filter((id) => id !== newest);
  if (ids.length > 0) await recordLoginEvent(session, { kind: 'revoked', application, logins: ids });
  await logins.revoke(context, earlier);
  for (const { id } of earlier) session.say(`the login ${id} is revoked`);
  session.say(`${application} has only the login ${newest}`);
}
