import { type Clients, type CurrentRun, type RunRecord, S3CurrentRun, S3Journal } from '@moult/aws';
import {
  type Entry,
  type Journal,
  nothingYet,
  type Plan,
  type Progress,
  replay,
} from '@moult/rolling-upgrade';
import { type ClusterSession, recordsLocation } from '../provisioned/session/cluster-session.js';
import { CommandFailed } from '@moult/service';

/** The run a cluster is in, or was in last. */
export interface RunSeen {
  readonly pointer: CurrentRun;
  readonly entries: readonly Entry[];
  readonly progress: Progress;
}

/** Where a cluster's runs are on record. */
export interface RunRecords {
  readonly s3: Clients['s3'];
  readonly place: { readonly bucket: string; readonly prefix: string };
  /** Entries that were read already, by journal: none is ever changed, so only newer ones are asked for. Absent: all are read. */
  readonly entries?: Map<string, readonly Entry[]>;
}

/** The journal of one run of a cluster. */
export function journalOf(session: ClusterSession, run: string): S3Journal {
  return journalAt(recordsOf(session), run);
}

/** The same by where its runs are on record. */
export function journalAt({ s3, place }: RunRecords, run: string): S3Journal {
  return new S3Journal(s3, { bucket: place.bucket, prefix: `${place.prefix}journal/${run}/` });
}

/** Reads pointer and journal. Throws an Error that names the object when either is damaged. */
export function currentRun(session: ClusterSession): Promise<RunSeen> {
  return currentRunAt(recordsOf(session));
}

/** The same by where the cluster's runs are on record. */
export async function currentRunAt(records: RunRecords): Promise<RunSeen> {
  const pointer = await pointerOf(records).read();
  const entries = pointer.record === null ? [] : await entriesOf(records, pointer.record.run);
  return { pointer, entries, progress: replay(nothingYet, entries) };
}

async function entriesOf(records: RunRecords, run: string): Promise<readonly Entry[]> {
  const journal = `${records.place.prefix}${run}`;
  const known = records.entries?.get(journal) ?? [];
  const all = [...known, ...(await journalAt(records, run).read(known.length))];
  records.entries?.set(journal, all);
  return all;
}

/** A run under way: begun, and not finished. A pointer whose journal is empty never began. */
export function runUnderWay({ pointer, progress }: Pick<RunSeen, 'pointer' | 'progress'>): RunRecord | null {
  return progress.plan === null || progress.phase.kind === 'finished' ? null : pointer.record;
}

/** The run that is gone on with, and the plan in its journal. */
export function runToResume({ pointer, progress }: Pick<RunSeen, 'pointer' | 'progress'>): {
  readonly run: string;
  readonly plan: Plan;
} {
  const { plan } = progress;
  const run = pointer.record?.run;
  if (plan === null || run === undefined) throw new Error('there is no run to go on with');
  return { run, plan };
}

/** Name of a new run: sorts by time, and two of one second differ. */
export function runName(now: Date, salt: string): string {
  const stamp = now
    .toISOString()
    .replaceAll(/\.\d+Z$|[-:]/g, '')
    .toLowerCase();
  return `${stamp}-${salt}`;
}

/** The journal of a new run, which begins only if no other has begun since `after` was read. `status`: the command that tells of the other. */
export function pointedJournalAt(
  records: RunRecords,
  { next, after, status }: { readonly next: RunRecord; readonly after: CurrentRun; readonly status: string },
): Journal {
  const pointer = pointerOf(records);
  const begin = async (): Promise<'begun' | 'taken'> => {
    if ((await pointer.begin(next, after)) === 'begun') return 'begun';
    // An answer that was lost may have been a yes.
    return (await pointer.read()).record?.run === next.run ? 'begun' : 'taken';
  };
  return onceBegun(journalAt(records, next.run), begin, status);
}

/**
 * A journal whose first entry is only written after the pointer has been moved to it: of two runners that plan at the
 * same moment one begins, and one that was frozen since it planned does not begin any more. An entry
 * that is tried again because the store did not answer finds the pointer moved by itself, and by nobody else.
 */
export function onceBegun(journal: Journal, begin: () => Promise<'begun' | 'taken'>, next: string): Journal {
  let hasBegun = false;
  return {
    read: (from) => journal.read(from),
    append: async (entry) => {
      if (entry.seq === 0 && !hasBegun && (await begin()) === 'taken') {
        throw CommandFailed.of(
          'other-plan',
          3,
          'Another run has begun on this cluster since this one was planned.',
          next,
        );
      }
      hasBegun = true;
      return journal.append(entry);
    },
  };
}

/** Where the cluster's runs are on record. */
export function recordsOf(session: ClusterSession): RunRecords {
  const { clients, entries } = session;
  return { s3: clients.s3, place: recordsLocation(session), ...(entries === undefined ? {} : { entries }) };
}

function pointerOf({ s3, place }: RunRecords): S3CurrentRun {
  return new S3CurrentRun(s3, place);
}
