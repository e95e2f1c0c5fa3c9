import type { RunRecord } from '@moult/aws/internal';
import type { Halt } from '@moult/rolling-upgrade/internal';
import { type ObservedRun, runUnderWay } from '../state/current-run.js';

type LastRun = Pick<ObservedRun, 'pointer' | 'progress'>;

/** The facts about a provisioned cluster that can be read without querying its members. */
export interface SituationFacts extends LastRun {
  /** Terraform's state. `description` is null unless the stack is complete. */
  readonly state: {
    readonly description: { readonly release: string } | null;
    readonly ids: ReadonlySet<string>;
  } | null;
  /** The cluster's instances, each with its release tag, if it has one. */
  readonly instances: readonly { readonly id: string; readonly release: string | undefined }[];
  readonly runnerGone?: boolean;
}

/** A run that has not finished. */
export type OngoingRun = { readonly record: RunRecord } & (
  | { readonly kind: 'under-way' | 'aborting'; readonly runnerGone?: boolean }
  | { readonly kind: 'paused'; readonly because: string }
  | { readonly kind: 'halted'; readonly halt: Halt }
);

/** The state of a cluster, as far as commands depend on it. */
export type Situation =
  /** No stack, no instance, no run. */
  | { readonly kind: 'nothing-yet' }
  /** Terraform was interrupted while creating or destroying the stack, and no instance exists. */
  | { readonly kind: 'stack-unfinished' }
  /** There are instances or an unfinished run, but Terraform's state has no complete stack. */
  | { readonly kind: 'stack-lost'; readonly instances: readonly string[]; readonly record: RunRecord | null }
  /** The stack exists without instances. */
  | { readonly kind: 'no-machines' }
  /**
   * The cluster exists and no run is in progress. `releases` are those that the instances were launched with; `applied` is the one that
   * Terraform last applied.
   */
  | { readonly kind: 'created'; readonly applied: string; readonly releases: readonly string[] }
  /** The last run was aborted with nodes out of the quorum. */
  | { readonly kind: 'aborted-incomplete'; readonly record: RunRecord; readonly left: readonly string[] }
  | OngoingRun;

/** Whether a run has not finished. */
export function isOngoing(situation: Situation): situation is OngoingRun {
  return ['under-way', 'aborting', 'paused', 'halted'].includes(situation.kind);
}

/** Whether the cluster has no instances and no run in progress. */
export function isBare({ kind }: Situation): boolean {
  return ['nothing-yet', 'stack-unfinished', 'no-machines'].includes(kind);
}

/** The situation of a provisioned cluster. Pure and total. */
export function situationOf(facts: SituationFacts): Situation {
  const { state, instances, runnerGone = false } = facts;
  const record = runUnderWay(facts);
  if (state?.description == null) {
    if (instances.length > 0 || record !== null)
      return { kind: 'stack-lost', instances: instances.map(({ id }) => id), record };
    return { kind: state === null || state.ids.size === 0 ? 'nothing-yet' : 'stack-unfinished' };
  }
  if (record === null && instances.length === 0) return { kind: 'no-machines' };
  // The running releases come from the instances' tags, because Terraform may already have applied a newer one.
  const applied = state.description.release;
  const releases = [...new Set(instances.map(({ release }) => release ?? applied))].sort();
  return runSituation(facts, runnerGone) ?? { kind: 'created', applied, releases };
}

/** The situation that the last run leaves a cluster in. Null if there is no run, or it ended with every node in service. Pure. */
export function runSituation(
  { pointer: { record }, progress: { plan, phase } }: LastRun,
  runnerGone: boolean,
): Situation | null {
  if (record === null || plan === null) return null;
  switch (phase.kind) {
    case 'running':
      return { kind: 'under-way', record, runnerGone };
    case 'aborting':
      return { kind: 'aborting', record, runnerGone };
    case 'paused':
      return { kind: 'paused', record, because: phase.because };
    case 'halted':
      return { kind: 'halted', record, halt: phase.halt };
    case 'finished':
      return phase.outcome === 'aborted' && phase.left.length > 0
        ? { kind: 'aborted-incomplete', record, left: phase.left }
        : null;
  }
}
