import { type RestoreEntry, S3RestoreJournal } from '@moult/aws/internal';
import type { RunRecords } from './current-run.js';

/** Reads the last entry of a restore that has not ended, or null. */
export async function readUnfinishedRestore(records: RunRecords): Promise<RestoreEntry | null> {
  const entry = await readRestoreBlocker(records);
  return entry?.stage === 'abandoned' ? null : entry;
}

/**
 * Reads the last entry of the restore that blocks other changes, or null. Safety rule: a restore that was abandoned while it loaded blocks
 * them until another has loaded, because members with the old and the new data would form two clusters.
 */
export async function readRestoreBlocker({ s3, place }: RunRecords): Promise<RestoreEntry | null> {
  const { entries } = await new S3RestoreJournal(s3, place).read();
  const last = entries.at(-1);
  if (last === undefined || last.stage === 'done') return null;
  if (last.stage !== 'abandoned') return last;
  const loading = entries.findLast(
    ({ mixed, stage }) => mixed === true || stage === 'start' || stage === 'finish',
  );
  return loading?.mixed === true ? { ...loading, stage: 'abandoned' } : null;
}
