import type { StatusResult } from '@moult/operator/internal/cluster';
import { Gauge, Registry } from '@prometheus-io/client';

/** The labels of every series of a cluster. */
export interface ClusterLabels {
  readonly environment: string;
  readonly cluster: string;
}

/** The result of one cluster's check. */
export interface CheckedCluster {
  readonly labels: ClusterLabels;
  /** Null if `status` has failed. */
  readonly status: StatusResult | null;
  readonly exitCode: number;
}

interface Sample {
  readonly labels?: Readonly<Record<string, string>>;
  readonly value: number;
}

interface Metric {
  readonly name: string;
  readonly help: string;
  readonly labelNames?: readonly string[];
  /** `now` is in seconds since the epoch. */
  readonly read: (checked: CheckedCluster, now: number) => readonly Sample[];
}

/** Times are exported instead of ages, because an age would stand still in a file that is no longer written. */
function sampleTime(at: string | null | undefined): readonly Sample[] {
  return at == null ? [] : [{ value: Date.parse(at) / 1_000 }];
}

const metrics: readonly Metric[] = [
  {
    name: 'moult_check_exit_code',
    help: 'The verdict: 0 healthy, 1 unknown, 2 warning, 3 critical.',
    read: ({ exitCode }) => [{ value: exitCode }],
  },
  {
    name: 'moult_check_timestamp_seconds',
    help: 'When the check ended.',
    read: (_, now) => [{ value: now }],
  },
  {
    name: 'moult_finding',
    help: 'Present while the check has this finding.',
    labelNames: ['kind', 'severity', 'subject'],
    read: ({ status }) =>
      (status?.findings ?? []).map(({ kind, severity, subject = '' }) => ({
        labels: { kind, severity, subject },
        value: 1,
      })),
  },
  {
    name: 'moult_finding_deadline_timestamp_seconds',
    help: 'The estimated time at which a finding does its damage, such as the loss of a slot.',
    labelNames: ['kind', 'subject'],
    read: ({ status }, now) =>
      (status?.findings ?? []).flatMap(({ kind, subject = '', secondsLeft }) =>
        secondsLeft === undefined ? [] : { labels: { kind, subject }, value: now + secondsLeft },
      ),
  },
  {
    name: 'moult_member_healthy',
    help: '1 if the member has reported that it is healthy, and otherwise 0.',
    labelNames: ['node'],
    read: ({ status }) =>
      (status?.nodes ?? []).map(({ node, isHealthy }) => ({ labels: { node }, value: Number(isHealthy) })),
  },
  {
    name: 'moult_backup_timestamp_seconds',
    help: 'The time of the newest restorable backup.',
    read: ({ status }) => sampleTime(status?.backup?.at),
  },
  {
    name: 'moult_backup_copy_timestamp_seconds',
    help: 'The time of the newest backup in the second region.',
    read: ({ status }) => sampleTime(status?.copies?.kind === 'read' ? status.copies.newest?.at : null),
  },
  {
    name: 'moult_archive_timestamp_seconds',
    help: 'The last upload to the WAL archive.',
    read: ({ status }) => sampleTime(status?.archive?.lastArchivedAt),
  },
  {
    name: 'moult_certificate_expiry_timestamp_seconds',
    help: 'When the certificate expires, or the first one of a bundle.',
    labelNames: ['name'],
    // Of several samples with the same labels, the last one counts.
    read: ({ status }) =>
      (status?.certificates ?? [])
        .map(({ name, expires }) => ({ labels: { name }, value: Date.parse(expires) / 1_000 }))
        .toSorted((one, other) => other.value - one.value),
  },
];

/** Formats the results of a check in Prometheus's text format. `nowMs` is in milliseconds since the epoch. */
export function formatMetrics(clusters: readonly CheckedCluster[], nowMs: number): Promise<string> {
  const registry = new Registry();
  for (const { name, help, labelNames = [], read } of metrics) {
    const gauge = new Gauge({
      name,
      help,
      labelNames: ['environment', 'cluster', ...labelNames],
      registers: [registry],
    });
    for (const checked of clusters)
      for (const { labels, value } of read(checked, Math.floor(nowMs / 1_000)))
        gauge.set({ ...checked.labels, ...labels }, value);
  }
  return registry.metrics();
}
