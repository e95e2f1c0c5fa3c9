import type { Stretch } from '../model/instants.js';
import type { Span, Timeline } from '../model/timeline.js';

/** One Terraform process, from its start to its exit. */
export interface TerraformCall extends Stretch {
  /** Terraform's subcommand, such as `plan`. */
  readonly command: string;
  readonly outcome: 'succeeded' | 'failed';
}

/** Adds Terraform's calls to the cluster's lane. They are not in the journal, because they precede or follow the run. */
export function addTerraformCalls({ lanes, marks }: Timeline, calls: readonly TerraformCall[]): Timeline {
  const added = calls.map(({ command, outcome, from, to }): Span => ({
    from,
    to,
    phase: 'cluster',
    step: `terraform ${command}`,
    attempt: 1,
    state: outcome === 'succeeded' ? 'passed' : 'halted',
    says: '',
  }));
  return {
    lanes: lanes.map(({ node, spans }) => ({
      node,
      spans: node === null ? [...spans, ...added].toSorted((one, other) => one.from - other.from) : spans,
    })),
    marks,
  };
}
