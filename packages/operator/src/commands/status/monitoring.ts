import { X509Certificate } from 'node:crypto';
import { certificatesIn } from '@moult/member-probe/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { describeExpiry } from '../../adopted/certificate-ends.js';
import { type CopyStatus, readCopyStatus } from '../../backup/copy-status.js';
import { assessBackups, describeUnrestorable } from '../../backup/restorable-backups.js';
import { parseDuration } from '../../account/settings/duration.js';
import { isProduction } from '../../definition/production.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import {
  secretsOf,
  type AccountSession,
  type MemberSession,
} from '../../provisioned/session/cluster-session.js';
import { describeArchive, readArchiveStatus } from './archive-status.js';
import { judgeCopies } from './judge-status.js';
import { unknownArchive } from './judge-archive.js';
import type { ArchiveStatus, ClusterStatus } from '../results.js';

type Monitoring = Required<Pick<ClusterStatus, 'backup' | 'certificates'>> &
  Pick<ClusterStatus, 'archive' | 'copies'>;

/** The age at which the newest backup is overdue. */
interface BackupLimit {
  readonly maxAge: string;
  /** Present if the definition sets no limit. */
  readonly isDefault?: true;
}

/** A daily schedule, and two hours for a late or slow backup. */
const productionMaxAge = '26h';

/** Safety rule: production has a limit unless its definition turns that off. Undefined if there is no limit. Pure. */
export function chooseBackupLimit(
  cluster: Pick<DefinedCluster, 'access' | 'environment' | 'requireRehearsal' | 'service'>,
): BackupLimit | undefined {
  const maxAge = cluster.access.backup?.maxAge;
  if (maxAge !== undefined) return maxAge === false ? undefined : { maxAge };
  const needsBackups = isProduction(cluster) && cluster.service.backup !== undefined;
  return needsBackups ? { maxAge: productionMaxAge, isDefault: true } : undefined;
}

/** Reads the archive's state, the newest restorable backup and the stored certificates, and warns of an overdue backup. A part that cannot be read is null. */
export async function readMonitoring(
  session: MemberSession,
  limit: BackupLimit | undefined,
  archiveReading: Promise<ArchiveStatus | undefined> = readArchiveStatus(session),
): Promise<Monitoring> {
  const archive = await (session.timeLimit?.limit(archiveReading) ?? archiveReading).catch((error: unknown) =>
    unknownArchive(errorMessage(error)),
  );
  const refresh = session.hints.other('build', '--refresh').text;
  for (const line of archive === undefined ? [] : describeArchive(archive, refresh)) session.say(line);
  const [backup, certificates, copies] = await Promise.all([
    readBackupAge(session, archive, limit).catch(warnOfUnreadable(session, 'backups')),
    readCertificates(session).catch(warnOfUnreadable(session, 'certificates')),
    readCopyStatus(session),
  ]);
  for (const line of copies === null ? [] : describeCopies(copies)) session.say(line);
  return { backup, certificates, ...(archive && { archive }), ...(copies && { copies }) };
}

function describeCopies(copies: CopyStatus): readonly string[] {
  const warnings = judgeCopies({ copies }).map(({ message }) => `warning: ${message}`);
  if (copies.kind === 'unreadable' || copies.newest === null) return warnings;
  const { id, ageSeconds } = copies.newest;
  return [
    `the newest copy in ${copies.destination}, ${id}, is ${(ageSeconds / 3_600).toFixed(1)} h old`,
    ...warnings,
  ];
}

/** A release reports its certificates, and its backup only in production. */
export async function readReleaseMonitoring(
  session: AccountSession,
): Promise<Pick<ClusterStatus, 'backup' | 'certificates'>> {
  const { config, release, requireRehearsal = false } = session;
  const limit = chooseBackupLimit({
    access: {},
    environment: config.environment,
    requireRehearsal,
    service: release.service,
  });
  const certificates = await readCertificates(session).catch(warnOfUnreadable(session, 'certificates'));
  if (limit === undefined) return { certificates };
  const backup = await readBackupAge(session, undefined, limit).catch(warnOfUnreadable(session, 'backups'));
  return { backup, certificates };
}

function warnOfUnreadable({ say }: AccountSession, what: string): (error: unknown) => null {
  return (error) => {
    say(`warning: cannot read the ${what}: ${errorMessage(error)}`);
    return null;
  };
}

async function readBackupAge(
  session: AccountSession,
  archive: ArchiveStatus | undefined,
  limit: BackupLimit | undefined,
): Promise<Monitoring['backup']> {
  const { restorable, ...problem } = await assessBackups(session);
  if (problem.unrestorable !== undefined) session.say(describeUnrestorable(session, problem.unrestorable));
  const noun = `${problem.unrestorable === undefined ? '' : 'restorable '}${archive === undefined ? '' : 'snapshot '}backup`;
  const report = (state: string, ageMs: number | null): boolean => {
    const isOverdue = limit !== undefined && exceedsLimit(limit, ageMs, archive);
    session.say(isOverdue ? describeOverdue(session, state, limit) : state);
    return isOverdue;
  };
  if (restorable == null)
    return {
      id: null,
      at: null,
      ageSeconds: null,
      isOverdue: report(`there is no ${noun}`, null),
      ...problem,
    };
  const { id, at } = restorable;
  const ageMs = Math.max(0, session.now().getTime() - Date.parse(at));
  const isOverdue = report(`the newest ${noun}, ${id}, is ${(ageMs / 3_600_000).toFixed(1)} h old`, ageMs);
  return { id, at, ageSeconds: Math.floor(ageMs / 1_000), isOverdue, ...problem };
}

/** `ageMs` is null if there is no backup. */
function exceedsLimit(
  { maxAge, isDefault }: BackupLimit,
  ageMs: number | null,
  archive: ArchiveStatus | undefined,
): boolean {
  // A team that sets a limit and has backups relies on their schedule, so an archive must not hide that it has stopped.
  const acceptsArchive = isDefault === true || ageMs === null;
  if (acceptsArchive && archive?.problems.length === 0) return false;
  return ageMs === null || ageMs > (parseDuration(maxAge) ?? 0);
}

function describeOverdue(
  { hints }: AccountSession,
  state: string,
  { maxAge, isDefault }: BackupLimit,
): string {
  const limit =
    isDefault === true ? `production needs one from the last ${maxAge}` : `backup.maxAge is ${maxAge}`;
  return `warning: ${state}, but ${limit}. To take one: ${hints.other('backup').text}`;
}

async function readCertificates(session: AccountSession): Promise<Monitoring['certificates']> {
  const { provisioning, access } = session.release.service;
  const { nodes, operators } = secretsOf(session);
  const names = (await nodes.list()).filter(
    (name) => provisioning?.certificates?.isCertificate(name) ?? true,
  );
  const stored = [...(await nodes.read(names))].flatMap(([name, text]) =>
    certificatesIn(text).map((pem) => ({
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
