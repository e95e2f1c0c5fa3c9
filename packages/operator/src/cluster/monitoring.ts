import { X509Certificate } from 'node:crypto';
import { errorMessage } from '@moult/rolling-upgrade';
import { describeExpiry } from '../adopted/certificate-ends.js';
import { assessBackups, describeUnrestorable } from '../backup/restorable-backups.js';
import { parseDuration } from '../config/duration.js';
import { type ClusterSession, secretsOf } from '../provisioned/session/cluster-session.js';
import { readArchiveStatus } from './archive-status.js';
import type { ArchiveStatus, ClusterStatus } from './results.js';

type Monitoring = Required<Pick<ClusterStatus, 'backup' | 'certificates'>> & Pick<ClusterStatus, 'archive'>;

/** Reads the archive's state, the newest restorable backup and the stored certificates, and warns of an overdue backup. A part that cannot be read is null. */
export async function readMonitoring(
  session: ClusterSession,
  maxAge: string | undefined,
): Promise<Monitoring> {
  const warn = (what: string) => (error: unknown) => {
    session.say(`warning: cannot read the ${what}: ${errorMessage(error)}`);
    return null;
  };
  const archive = await readArchiveStatus(session);
  const [backup, certificates] = await Promise.all([
    readBackupAge(session, archive, maxAge).catch(warn('backups')),
    readCertificates(session).catch(warn('certificates')),
  ]);
  return { backup, certificates, ...(archive && { archive }) };
}

async function readBackupAge(
  session: ClusterSession,
  archive: ArchiveStatus | undefined,
  maxAge = '',
): Promise<Monitoring['backup']> {
  const { restorable, ...problem } = await assessBackups(session);
  if (problem.unrestorable !== undefined) session.say(describeUnrestorable(session, problem.unrestorable));
  const noun = `${problem.unrestorable === undefined ? '' : 'restorable '}${archive === undefined ? '' : 'snapshot '}backup`;
  const limitMs = parseDuration(maxAge) ?? Infinity;
  const report = (state: string, isOverdue: boolean): void => {
    const warning = `warning: ${state}, but backup.maxAge is ${maxAge}. To take one: ${session.typed.other('backup')}`;
    session.say(isOverdue ? warning : state);
  };
  if (restorable == null) {
    // A working archive counts only in a cluster without backups, so that a schedule of backups that has stopped is still noticed.
    const isOverdue = limitMs !== Infinity && archive?.problems.length !== 0;
    report(`there is no ${noun}`, isOverdue);
    return { id: null, at: null, ageSeconds: null, isOverdue, ...problem };
  }
  const { id, at } = restorable;
  const ageMs = Math.max(0, session.now().getTime() - Date.parse(at));
  report(`the newest ${noun}, ${id}, is ${(ageMs / 3_600_000).toFixed(1)} h old`, ageMs > limitMs);
  return { id, at, ageSeconds: Math.floor(ageMs / 1_000), isOverdue: ageMs > limitMs, ...problem };
}

async function readCertificates(session: ClusterSession): Promise<Monitoring['certificates']> {
  const { provisioning, access } = session.release.service;
  const { nodes, operators } = secretsOf(session);
  const names = (await nodes.list()).filter(
    (name) => provisioning?.certificates?.isCertificate(name) ?? true,
  );
  const stored = [...(await nodes.read(names))].flatMap(([name, text]) =>
    (text.match(/-----BEGIN CERTIFICATE-----.+?-----END CERTIFICATE-----/gs) ?? []).map((pem) => ({
      name,
      ends: new X509Certificate(pem).validTo,
    })),
  );
  const expiring = access?.neverExpires === true ? undefined : access;
  const issued = ((await expiring?.list(operators)) ?? []).map(({ name, ends }) => ({
    name: `access/${name}`,
    ends,
  }));
  return [...stored, ...issued].flatMap(({ name, ends }) =>
    ends === null ? [] : describeExpiry(name, Date.parse(ends), session.now().getTime()),
  );
}
