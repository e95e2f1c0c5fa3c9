import type { Stretch } from '../model/instants.js';
import type { Span, Timeline } from '../model/timeline.js';

/** Work on the whole cluster that precedes or follows a run, and so is not in its journal. */
interface ClusterWork extends Stretch {
  readonly outcome: 'succeeded' | 'failed';
}

/** One Terraform process, from its start to its exit. */
export interface TerraformCall extends ClusterWork {
  /** Terraform's subcommand, such as `plan`. */
  readonly command: string;
}

/** The finalization that followed a rehearsed upgrade. */
export interface Finalized extends ClusterWork {
  /** The version that the service was finalized to. */
  readonly target: string;
}

/** Adds Terraform's calls and a finalization to the cluster's lane. */
export function addClusterSpans(
  { lanes, marks }: Timeline,
  calls: readonly TerraformCall[],
  finalized: Finalized | undefined,
): Timeline {
  const added = [
    ...calls.map((call) => toSpan(call, `terraform ${call.command}`, '')),
    ...(finalized === undefined ? [] : [toSpan(finalized, 'finalize', `to ${finalized.target}`)]),
  ];
  return {
    lanes: lanes.map(({ node, spans }) => ({
      node,
      spans: node === null ? [...spans, ...added].toSorted((one, other) => one.from - other.from) : spans,
    })),
    marks,
  };
}

function toSpan({ from, to, outcome }: ClusterWork, step: string, says: string): Span {
  const state = outcome === 'succeeded' ? 'passed' : 'halted';
  return { from, to, phase: 'cluster', step, attempt: 1, state, says };
}
