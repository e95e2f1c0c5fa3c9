import { reportOf } from '@moult/report';
import type { ReportParts, RunReport, TerraformChange } from '@moult/report/internal';
import type { Entry, Plan } from '@moult/rolling-upgrade/internal';
import { nodesPlanned, type ObservedNodes } from './observed-nodes.js';

/** How the command of a run ended: with an exit code or an error message. */
export type CommandEnd =
  | { readonly kind: 'code'; readonly code: number }
  | { readonly kind: 'failed'; readonly says: string };

/** The data collected about a run. */
export interface RunReportInput extends Pick<ReportParts, 'images' | 'environment'> {
  readonly run: string;
  readonly plan: Plan;
  readonly entries: readonly Entry[];
  readonly releaseBefore: string | null;
  /** The nodes before the run; null if another process began the run and their state is unknown. */
  readonly nodesBefore: ObservedNodes | null;
  /** The nodes after the run; null if the cluster could not be observed. */
  readonly nodesAfter: ObservedNodes | null;
  /** The changes of the applied Terraform plans; null if they were not recorded. */
  readonly terraform: readonly TerraformChange[] | null;
  readonly ended: CommandEnd;
  /** The findings of `--verify-writes`. */
  readonly clients?: Pick<ReportParts, 'checks' | 'traffic'> | undefined;
}

/** Builds the report of a run on a live cluster, where Moult takes no samples of the quorum. Pure. */
export function runReport(seen: RunReportInput): RunReport {
  const { plan, nodesAfter, entries, clients = { traffic: null, checks: [] } } = seen;
  const before = seen.nodesBefore ?? nodesPlanned(plan);
  return reportOf({
    run: seen.run,
    plan,
    entries,
    releaseBefore: seen.releaseBefore,
    images: seen.images,
    terraform: seen.terraform,
    environment: seen.environment,
    faults: [],
    traffic: clients.traffic,
    quorum: null,
    nodes: plan.nodes.map(({ name: node }) => ({
      node,
      before: before.get(node) ?? null,
      after: nodesAfter?.get(node) ?? null,
    })),
    checks: [...clients.checks, ...(isDone(entries) ? [provedCheck(seen.ended)] : [])],
  });
}

function isDone(entries: readonly Entry[]): boolean {
  const last = entries.at(-1)?.fact;
  return last?.kind === 'finished' && last.outcome === 'done';
}

/** The report's check that no changes were pending after the run, which the command's exit code 0 proves. */
function provedCheck(ended: CommandEnd): ReportParts['checks'][number] {
  const name = 'the run finished with no pending changes';
  if (ended.kind === 'failed') return { name, held: 'no', evidence: ended.says };
  return { name, held: ended.code === 0 ? 'yes' : 'no', evidence: `exit code ${String(ended.code)}` };
}
