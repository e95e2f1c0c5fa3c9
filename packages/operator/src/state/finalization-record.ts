import { type FinalizationEntry, type FinalizationHistory, S3FinalizationJournal } from '@moult/aws/internal';
import type { RunRecords } from './current-run.js';

/** Reads a cluster's finalizations. */
export function readFinalizations({ s3, place }: RunRecords): Promise<FinalizationHistory> {
  return new S3FinalizationJournal(s3, place).read();
}

/** The finalization that has begun and not ended, or null. Pure. */
export function unfinishedFinalization({ entries }: FinalizationHistory): FinalizationEntry | null {
  const last = entries.at(-1);
  return last?.kind === 'begun' ? last : null;
}

/** Describes an unfinished finalization, without a full stop. */
export function describeUnfinished({ target, at, by }: FinalizationEntry): string {
  return `finalization to ${target}, begun ${at} by ${by}, is unfinished`;
}

/** The data that a restore has loaded, and the event's author and time. */
export interface RestoredData extends Pick<FinalizationEntry, 'at' | 'by'> {
  /** The time of the data (ISO 8601). Null if it is from another environment. */
  readonly from: string | null;
}

/** Ends an unfinished finalization that cannot have reached the restored data. Call it under the lease. */
export async function abandonLaterFinalization(
  records: RunRecords,
  { from, at, by }: RestoredData,
): Promise<void> {
  const history = await readFinalizations(records);
  const begun = unfinishedFinalization(history);
  if (begun === null || (from !== null && Date.parse(from) >= Date.parse(begun.at))) return;
  const entry = { ...begun, kind: 'abandoned', because: 'a restore has replaced the data', at, by } as const;
  if ((await new S3FinalizationJournal(records.s3, records.place).append(entry, history)) === 'taken')
    throw new Error('Another command has changed the journal of finalizations.');
}
