import { X509Certificate } from 'node:crypto';
import { errorMessage } from '@moult/rolling-upgrade';
import { describeExpiry } from '../adopted/certificate-ends.js';
import { assessBackups, describeUnrestorable } from '../backup/restorable-backups.js';
import { parseDuration } from '../config/duration.js';
import { type ClusterSession, secretsOf } from '../provisioned/session/cluster-session.js';
import type { ClusterStatus } from './results.js';

type Monitoring = Required<Pick<ClusterStatus, 'backup' | 'certificates'>>;

/** Reads the newest restorable backup and the stored certificates, and warns of an overdue backup. A part that cannot be read is null. */
export async function readMonitoring(
  session: ClusterSession,
  maxAge: string | undefined,
): Promise<Monitoring> {
  const warn = (what: string) => (error: unknown) => {
    session.say(`warning: cannot read the ${what}: ${errorMessage(error)}`);
    return null;
  };
  const [backup, certificates] = await Promise.all([
    readBackupAge(session, maxAge).catch(warn('backups')),
    readCertificates(session).catch(warn('certificates')),
  ]);
  return { backup, certificates };
}

async function readBackupAge(session: ClusterSession, maxAge = ''): Promise<Monitoring['backup']> {
  const { restorable, ...problem } = await assessBackups(session);
  if (problem.unrestorable !== undefined) session.say(describeUnrestorable(session, problem.unrestorable));
  const noun = problem.unrestorable === undefined ? 'backup' : 'restorable backup';
  const { id, at } = restorable ?? { id: null, at: null };
  const ageMs = at === null ? Infinity : Math.max(0, session.now().getTime() - Date.parse(at));
  const isOverdue = ageMs > (parseDuration(maxAge) ?? Infinity);
  const state =
    id === null
      ? `there is no ${noun}`
      : `the newest ${noun}, ${id}, is ${(ageMs / 3_600_000).toFixed(1)} h old`;
  session.say(
    isOverdue
      ? `warning: ${state}, but backup.maxAge is ${maxAge}. To take one: ${session.typed.other('backup')}`
      : state,
  );
  return { id, at, ageSeconds: at === null ? null : Math.floor(ageMs / 1_000), isOverdue, ...problem };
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
  const issued = ((await access?.list(operators)) ?? []).map(({ name, ends }) => ({
    name: `access/${name}`,
    ends,
  }));
  return [...stored, ...issued].flatMap(({ name, ends }) =>
    ends === null ? [] : describeExpiry(name, Date.parse(ends), session.now().getTime()),
  );
}
