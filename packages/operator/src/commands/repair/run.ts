import { repairDefined } from '../rollback/recover.js';
import { type OpenProvisioned, requireDefinition } from '../command.js';

/** Replaces the failed nodes. */
export function runProvisioned(cluster: OpenProvisioned): Promise<void> {
  return repairDefined(requireDefinition(cluster), cluster.session);
}
