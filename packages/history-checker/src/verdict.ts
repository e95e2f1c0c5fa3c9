import type { FinalReads } from './durability/final-reads.js';
import { findLostWrites } from './durability/find-lost-writes.js';
import type { Finding } from './durability/finding.js';
import { withFinalReads } from './durability/with-final-reads.js';
import type { History } from './history/operation.js';
import { checkLinearizability, type Linearizability } from './linearizability/check.js';
import { defaultLimits, type Limits } from './linearizability/limits.js';

/** The combined result of the linearizability check and the lost-write check. */
export interface Verdict {
  /** `ok` only if the check completed for every key and found no violation. */
  readonly kind: 'ok' | 'violation' | 'undecided';
  readonly operations: number;
  readonly keys: number;
  /** The number of members with final reads. If 0, no final values were checked. */
  readonly members: number;
  readonly linearizability: Linearizability;
  readonly findings: readonly Finding[];
}

/**
 * Checks a history for linearizability and, if final reads are given, for lost writes. If both pass, the final reads are also checked as
 * part of the history, because they may contradict an order established by earlier responses.
 */
export function judge(history: History, members?: FinalReads, limits: Limits = defaultLimits): Verdict {
  const keys = new Set(history.operations.map(({ key }) => key)).size;
  const findings = members === undefined ? [] : findLostWrites(history, members);
  const alone = checkLinearizability(history, limits);
  const together = members !== undefined && findings.length === 0 && alone.kind === 'linearizable';
  const linearizability = together ? checkLinearizability(withFinalReads(history, members), limits) : alone;
  return {
    kind: kindOf(linearizability, findings),
    operations: history.operations.length,
    keys,
    members: members?.size ?? 0,
    linearizability,
    findings,
  };
}

function kindOf(linearizability: Linearizability, findings: readonly Finding[]): Verdict['kind'] {
  if (findings.length > 0) return 'violation';
  return linearizability.kind === 'linearizable' ? 'ok' : linearizability.kind;
}
