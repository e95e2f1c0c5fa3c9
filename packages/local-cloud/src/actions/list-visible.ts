import type { LaggingTable } from '../model/versioned.js';
import type { ApiError } from '../protocol/error.js';

/**
 * Returns the records visible to a Describe call, all or by id. An id that is not yet visible (eventual consistency) is reported as not
 * found.
 */
export function listVisible<T>(
  table: LaggingTable<T>,
  wanted: readonly string[] | undefined,
  missing: (id: string) => ApiError,
): T[] {
  if (wanted === undefined) return table.listVisible();
  return [...new Set(wanted)].map((id) => {
    const record = table.findVisible(id);
    if (record === undefined) throw missing(id);
    return record;
  });
}
