import type { TerraformChange } from '@moult/report';
import type { Observation, RunEvent } from '@moult/rolling-upgrade';
import type { Sight } from '../provisioned/session/cluster-session.js';
import { stackIn, type StackSeen } from '../provisioned/stack/stack-changes.js';

/** What a command has seen and done so far, as far as the report of its run tells it. */
export interface CommandRecord {
  /** `none`: nothing of a run. `went-on`: part of one that was begun before. `began`: a run from its first entry. */
  readonly work: 'none' | 'went-on' | 'began';
  /** The stack when the command came, and as it was seen last; null: it was not seen. */
  readonly stack: { readonly first: StackSeen | null; readonly last: StackSeen | null };
  /** The changes of the Terraform plans that the command has applied. */
  readonly applied: readonly TerraformChange[];
  /** The nodes right before the run was begun here; null: it was not, or they were not seen. */
  readonly before: Observation | null;
  /** The nodes as they are now; null: nobody has looked since the run did something. */
  readonly now: Observation | null;
}

/** What a command begins with. */
export const emptyRecord: CommandRecord = {
  work: 'none',
  stack: { first: null, last: null },
  applied: [],
  before: null,
  now: null,
};

/** Adds what the command saw. Pure. */
export function withSight(record: CommandRecord, sight: Sight): CommandRecord {
  if (sight.kind === 'nodes') return { ...record, now: sight.seen };
  const last = stackIn(sight.state);
  return { ...record, stack: { first: record.stack.first ?? last, last } };
}

/** Adds what its run did. Pure. */
export function withEvent(record: CommandRecord, event: RunEvent): CommandRecord {
  if (event.kind !== 'recorded') return record;
  if (event.entry.fact.kind === 'plan-accepted')
    return { ...record, work: 'began', before: record.now, now: null };
  return { ...record, work: record.work === 'none' ? 'went-on' : record.work, now: null };
}
