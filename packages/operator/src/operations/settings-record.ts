import { S3SettingsJournal, type SettingsEntry } from '@moult/aws';
import type { RunRecords } from './current-run.js';

/** Reads the events of the unfinished change of cluster settings, oldest first. Empty if there is none. */
export async function readSettingsChange({ s3, place }: RunRecords): Promise<readonly SettingsEntry[]> {
  return selectUnfinished((await new S3SettingsJournal(s3, place).read()).entries);
}

function selectUnfinished(entries: readonly SettingsEntry[]): readonly SettingsEntry[] {
  return entries.slice(entries.findLastIndex(({ kind }) => kind === 'finished') + 1);
}
