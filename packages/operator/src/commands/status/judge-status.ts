import { isOngoing, type Situation } from '../../rollout/situation.js';
import type { Differences } from '../../rollout/managed-cluster.js';
import type { ClusterStatus, StatusFinding } from '../results.js';

/** The parts of a status that its verdict depends on. */
export interface JudgedStatus extends Pick<ClusterStatus, 'archive' | 'backup' | 'certificates' | 'copies'> {
  /** The findings about the nodes. */
  readonly findings?: readonly StatusFinding[];
  readonly unfinished?: readonly {
    readonly kind: string;
    readonly message: string;
    readonly isStopped?: true;
  }[];
  readonly rejectedLogins?: readonly { readonly user: string; readonly message: string }[];
  readonly differences?: Pick<Differences, 'problems'> | undefined;
}

/** Safety rule: a part that could not be read outranks a warning, so that the check never passes on it. */
const severities: readonly StatusFinding['severity'][] = ['critical', 'unknown', 'warning'];

/** Lists the findings of a status, the most severe first, and gives its verdict. Pure. */
export function judgeStatus(
  situation: Situation,
  status: JudgedStatus,
): Pick<ClusterStatus, 'findings' | 'verdict'> {
  const findings = [
    ...judgeSituation(situation),
    ...excuseCurrentNode(situation, status.findings ?? []),
    ...(isOngoing(situation) ? [] : judgeLeftovers(status)),
    ...(status.rejectedLogins ?? []).map(({ user, message }): StatusFinding => ({
      kind: 'login-rejected',
      severity: 'warning',
      subject: user,
      message,
    })),
    ...judgeBackup(status),
    ...judgeCopies(status),
    ...judgeArchiveProblems(status),
    ...judgeCertificates(status),
  ].toSorted((one, other) => severities.indexOf(one.severity) - severities.indexOf(other.severity));
  return { verdict: findings[0]?.severity ?? 'healthy', findings };
}

function judgeSituation(situation: Situation): readonly StatusFinding[] {
  switch (situation.kind) {
    case 'nothing-yet':
    case 'stack-unfinished':
    case 'no-machines':
      return [{ kind: 'no-cluster', severity: 'critical', message: 'No instance is running.' }];
    case 'stack-lost':
      return [{ kind: 'stack-lost', severity: 'critical', message: "Terraform's state lacks the stack." }];
    case 'halted':
      return [{ kind: 'run-halted', severity: 'critical', message: 'A run has halted.' }];
    case 'paused':
      return [{ kind: 'run-paused', severity: 'warning', message: `A run is paused: ${situation.because}` }];
    case 'under-way':
    case 'aborting':
      return situation.runnerGone === true
        ? [{ kind: 'run-abandoned', severity: 'critical', message: 'The process of a run has exited.' }]
        : [];
    // The members show whether an aborted run has left one out.
    case 'aborted-incomplete':
    case 'created':
      return [];
  }
}

/** Safety rule: a run takes one member out at a time, so it excuses no second one, and none once its process has exited. */
function excuseCurrentNode(
  situation: Situation,
  findings: readonly StatusFinding[],
): readonly StatusFinding[] {
  const isLive =
    (situation.kind === 'under-way' || situation.kind === 'aborting') && situation.runnerGone !== true;
  const out = findings.filter(({ kind }) => kind === 'member-unhealthy');
  if (!isLive || out.length !== 1) return findings;
  return findings.map((one) => (out.includes(one) ? { ...one, severity: 'warning' } : one));
}

/** The operations without a run, and the nodes that an earlier run has left different. */
function judgeLeftovers({ unfinished = [], differences }: JudgedStatus): readonly StatusFinding[] {
  return [
    ...unfinished.map(({ kind, message, isStopped = false }): StatusFinding => ({
      kind: 'operation-unfinished',
      severity: isStopped || kind === 'restore' || kind === 'expired-certificates' ? 'critical' : 'warning',
      subject: kind,
      message,
    })),
    ...(differences?.problems ?? []).map((message): StatusFinding => ({
      kind: 'nodes-differ',
      severity: 'warning',
      message,
    })),
  ];
}

function judgeBackup({ backup }: JudgedStatus): readonly StatusFinding[] {
  if (backup === undefined) return [];
  if (backup === null)
    return [{ kind: 'backups-unreadable', severity: 'unknown', message: 'The backups cannot be read.' }];
  const { at, isOverdue, unrestorable } = backup;
  const findings: StatusFinding[] = [];
  if (isOverdue) {
    const message =
      at === null ? 'There is no restorable backup.' : `The newest restorable backup is from ${at}.`;
    findings.push({ kind: 'backup-overdue', severity: 'critical', message });
  }
  if (unrestorable !== undefined) {
    const message = `The newest backup, ${unrestorable.id}, cannot be restored. Take another one.`;
    findings.push({ kind: 'backup-unrestorable', severity: 'warning', message });
  }
  return findings;
}

/** The findings about the backups in the second region. Pure. */
export function judgeCopies({ copies }: Pick<JudgedStatus, 'copies'>): readonly StatusFinding[] {
  if (copies === undefined) return [];
  const subject = copies.destination;
  if (copies.kind === 'unreadable') {
    const message = `The copies in ${subject} cannot be read: ${copies.because}`;
    return [{ kind: 'copies-unreadable', severity: 'unknown', subject, message }];
  }
  const { newest, isOverdue, damaged, hasImage, isArchiveReplicated } = copies;
  const findings: StatusFinding[] = [];
  if (isOverdue || newest === null) {
    const message =
      newest === null
        ? `${subject} has no complete copy of a backup.`
        : `The newest copy in ${subject} is from ${newest.at}.`;
    findings.push({ kind: 'copy-overdue', severity: isOverdue ? 'critical' : 'warning', subject, message });
  }
  if (damaged.length > 0) {
    const message = `These copies in ${subject} have lost their key or a snapshot: ${damaged.join(', ')}. Take another backup.`;
    findings.push({ kind: 'copy-damaged', severity: 'warning', subject, message });
  }
  if (!hasImage) {
    const message = `${subject} lacks the cluster's image, which a restore there needs. Run build for ${subject}.`;
    findings.push({ kind: 'copy-image-missing', severity: 'warning', subject, message });
  }
  if (isArchiveReplicated === false) {
    const message = `The WAL archive is not replicated to ${subject}, so only whole backups can be restored there.`;
    findings.push({ kind: 'archive-unreplicated', severity: 'warning', subject, message });
  }
  return findings;
}

/** A new or restored cluster has no base backup until it has taken one by itself. Any other problem is critical. */
const archiveSeverities: Readonly<Record<string, StatusFinding['severity']>> = {
  unknown: 'unknown',
  'base-backup-missing': 'warning',
};

function judgeArchiveProblems({ archive }: JudgedStatus): readonly StatusFinding[] {
  return (archive?.problems ?? []).map(({ kind, message }) => ({
    kind: 'archive-problem',
    severity: archiveSeverities[kind] ?? 'critical',
    subject: kind,
    message,
  }));
}

/** A rotation of the CA needs new files in every application, which takes weeks. One application's certificate is quicker to replace. */
const warningDays = { cluster: 30, application: 14 };

/** A certificate with fewer days left would not last a long weekend. */
const criticalDays = 4;

function judgeCertificates({ certificates = [] }: JudgedStatus): readonly StatusFinding[] {
  if (certificates === null)
    return [
      { kind: 'certificates-unreadable', severity: 'unknown', message: 'The certificates cannot be read.' },
    ];
  return certificates
    .filter(
      ({ name, daysLeft }) => daysLeft < warningDays[name.startsWith('access/') ? 'application' : 'cluster'],
    )
    .map(({ name, expires, daysLeft }) => ({
      kind: 'certificate-expiring',
      severity: daysLeft < criticalDays ? 'critical' : 'warning',
      subject: name,
      message: `The certificate ${name} ${daysLeft < 0 ? 'expired' : 'expires'} on ${expires.slice(0, 10)}.`,
    }));
}
