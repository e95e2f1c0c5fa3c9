import { type LoginEntry, type LoginEvent, S3LoginJournal } from '@moult/aws/internal';
import { clusterPrefix } from '../engine/open-cluster.js';
import {
  clusterId,
  recordsLocation,
  type AccountSession,
  type MemberSession,
} from '../session/cluster-session.js';
import { findLastEntry, listIssuedLogins, listRevokedLogins } from './decide-logins.js';

/** Reads the journal of logins of the session's cluster, or of the cluster with its name in another environment. */
export async function readLoginEntries(
  session: AccountSession,
  environment: string = session.config.environment,
): Promise<readonly LoginEntry[]> {
  const prefix = clusterPrefix({ ...clusterId(session), environment });
  return (await new S3LoginJournal(session.clients.s3, { bucket: session.stateBucket, prefix }).read())
    .entries;
}

/** Appends an event to the cluster's journal of logins. */
export function recordLoginEvent(session: MemberSession, event: LoginEvent): Promise<void> {
  const entry = { ...event, by: session.holder, at: session.now().toISOString() };
  return new S3LoginJournal(session.clients.s3, recordsLocation(session)).record(entry);
}

/**
 * Records the end of an application's access. Safety rule: it also covers the logins that an earlier restore has removed, because a newer
 * backup still has them.
 */
export async function recordEnd(
  session: MemberSession,
  application: string,
  found: readonly string[],
): Promise<void> {
  const issued = listIssuedLogins(await readLoginEntries(session), application);
  await recordLoginEvent(session, {
    kind: 'revoked',
    application,
    logins: [...new Set([...found, ...issued])],
  });
}

/** The ids of the logins that must not work in data from this environment: those that it has revoked, and those that this cluster has. */
export async function readRevokedLogins(session: AccountSession, source: string): Promise<readonly string[]> {
  if (typeof session.release.service.access?.logins !== 'object') return [];
  const inherited = source === session.config.environment ? [] : await readLoginEntries(session, source);
  return listRevokedLogins([...inherited, ...(await readLoginEntries(session))]);
}

/** Whether a restore has removed an application's login, which a newer backup may still have, and nothing has happened to it since. */
export async function isLost(session: AccountSession, application: string): Promise<boolean> {
  return findLastEntry(await readLoginEntries(session), application)?.kind === 'lost';
}

/** The grant that a restore has removed from an application, unless its access has been issued or ended since. */
export async function readLostGrant(
  session: AccountSession,
  application: string,
): Promise<string | undefined> {
  const last = findLastEntry(await readLoginEntries(session), application);
  return last?.kind === 'lost' ? last.grant : undefined;
}
