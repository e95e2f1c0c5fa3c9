import { replaceFile } from '@moult/operator/internal';
import type { StatusResult } from '@moult/operator/internal/cluster';
import { toFailure } from '@moult/operator/internal/output';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { ParsedCommand } from './cluster-commands.js';
import { sayError } from './error-report.js';
import type { CheckedCluster, ClusterLabels } from './status-metrics.js';
import { say } from '../output/say.js';

/** A cluster whose status is checked. */
export interface CheckTarget {
  readonly labels: ClusterLabels;
  /** Runs `status`, and prints its result. */
  readonly readStatus: () => Promise<StatusResult>;
}

/** The exit code of each verdict, the most severe first. A crash exits with 1 too, so it cannot pass for a mere warning. */
const exitCodes: Readonly<Record<StatusResult['verdict'], number>> = {
  critical: 3,
  unknown: 1,
  warning: 2,
  healthy: 0,
};

/** The result of a `status` that has failed. */
const unread: Pick<StatusResult, 'findings' | 'verdict'> = { verdict: 'unknown', findings: [] };

/** Whether a command line asks for the verdict of `status`. Pure. */
export function isCheck({ command, options }: ParsedCommand): boolean {
  return command.name === 'status' && (options['check'] === true || 'metrics' in options);
}

/** Runs `status --check` or `status --metrics` on every target, and returns the exit code. The file is written after a failure too. */
export async function checkClusters(
  { options, target }: ParsedCommand,
  listTargets: () => Promise<readonly CheckTarget[]>,
): Promise<number> {
  const { check, metrics, cluster = '' } = options as { check?: true; metrics?: string; cluster?: string };
  // A definition that cannot be read counts as one cluster whose status has failed.
  const targets = await listTargets().catch((error: unknown) => [
    { labels: { environment: target, cluster }, readStatus: () => Promise.reject(toFailure(error)) },
  ]);
  const checked: CheckedCluster[] = [];
  let failureCode = 0;
  for (const { labels, readStatus } of targets) {
    if (targets.length > 1) say(`── ${labels.cluster}`);
    const status = await readStatus().catch((error: unknown) => {
      failureCode = sayError(error);
      return null;
    });
    if (failureCode === 130) return failureCode;
    const { verdict, findings } = status ?? unread;
    for (const { severity, kind, message } of findings) say(`${severity} (${kind}): ${message}`);
    say(`check: ${verdict}`);
    checked.push({ labels, status, exitCode: exitCodes[verdict] });
  }
  if (metrics !== undefined) await writeMetrics(metrics, checked);
  if (check !== true) return failureCode;
  return Object.values(exitCodes).find((code) => checked.some(({ exitCode }) => exitCode === code)) ?? 1;
}

async function writeMetrics(path: string, checked: readonly CheckedCluster[]): Promise<void> {
  const { formatMetrics } = await import('./status-metrics.js');
  await replaceFile(path, await formatMetrics(checked, Date.now())).catch((error: unknown) => {
    throw CommandFailed.ofInput(`--metrics: cannot write ${path}: ${errorMessage(error)}`);
  });
}
