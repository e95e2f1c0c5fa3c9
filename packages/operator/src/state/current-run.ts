import { randomBytes } from 'node:crypto';
import { S3Journal } from '@moult/aws';
import {
  type Clients,
  type CurrentRun,
  processHost,
  processLives,
  type RunRecord,
  S3CurrentRun,
} from '@moult/aws/internal';
import {
  type Entry,
  type Journal,
  nothingYet,
  type Plan,
  type Progress,
  replay,
} from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import type { NextStep } from '@moult/service/internal';
import { hasDiedHere } from '../account/stale-lease.js';
import type { CommandHints } from '../messages/command-hints.js';
import { openLease } from './lease.js';

/** A cluster's current or last run. */
export interface ObservedRun {
  readonly pointer: CurrentRun;
  readonly entries: readonly Entry[];
  readonly progress: Progress;
}

/** The location of a cluster's runs. */
export interface RunRecords {
  readonly s3: Clients['s3'];
  readonly place: { readonly bucket: string; readonly prefix: string };
  /** Cached entries by journal. Entries never change, so only newer ones are fetched. */
  readonly entries?: Map<string, readonly Entry[]> | undefined;
}

/** The journal of one run. */
export function journalOf({ s3, place }: RunRecords, run: string): S3Journal {
  return new S3Journal(s3, { bucket: place.bucket, prefix: `${place.prefix}journal/${run}/` });
}

/** Reads a cluster's current or last run: the pointer to it and its journal. Throws an Error that names the object if either is damaged. */
export async function observeCurrentRun(records: RunRecords): Promise<ObservedRun> {
  const pointer = await pointerOf(records).read();
  const entries = pointer.record === null ? [] : await readEntries(records, pointer.record.run);
  return { pointer, entries, progress: replay(nothingYet, entries) };
}

/** All entries of a run. Only those that this command has not read yet are fetched. */
export async function readEntries(records: RunRecords, run: string): Promise<readonly Entry[]> {
  const journal = cacheKey(records, run);
  const known = records.entries?.get(journal) ?? [];
  const all = [...known, ...(await journalOf(records, run).read(known.length))];
  records.entries?.set(journal, all);
  return all;
}

/** Caches an entry that is known to be stored, unless earlier ones are missing from the cache. Reading it back would cost a request. */
export function cacheEntry(records: RunRecords, run: string, entry: Entry): void {
  const journal = cacheKey(records, run);
  const known = records.entries?.get(journal) ?? [];
  if (entry.seq === known.length) records.entries?.set(journal, [...known, entry]);
}

function cacheKey({ place }: RunRecords, run: string): string {
  return `${place.prefix}${run}`;
}

/** Returns the run that has begun and not finished, or null. A run with an empty journal counts as never begun. */
export function runUnderWay({
  pointer,
  progress,
}: Pick<ObservedRun, 'pointer' | 'progress'>): RunRecord | null {
  return progress.plan === null || progress.phase.kind === 'finished' ? null : pointer.record;
}

/** The unfinished run, and the plan in its journal. */
export function runToResume({ pointer, progress }: Pick<ObservedRun, 'pointer' | 'progress'>): {
  readonly run: string;
  readonly plan: Plan;
} {
  const { plan } = progress;
  const run = pointer.record?.run;
  if (plan === null || run === undefined) throw new Error('there is no run to resume');
  return { run, plan };
}

/**
 * Whether the journal shows a run in progress whose process has exited. A process that was killed on another host counts as alive until its
 * lease expires.
 */
export async function isRunnerGone(records: RunRecords, last: ObservedRun): Promise<boolean> {
  const { kind } = last.progress.phase;
  if (runUnderWay(last) === null || (kind !== 'running' && kind !== 'aborting')) return false;
  return hasNoLiveHolder(records);
}

/** Whether the cluster's lease is free, or its holder has exited on this host. */
export async function hasNoLiveHolder(records: RunRecords): Promise<boolean> {
  const holder = await openLease(records, Date.now).holder();
  return holder === null || hasDiedHere(holder, processHost(), processLives);
}

/** Creates the name and journal of a new run. The run begins only if no other has begun since `after` was read. */
export function newRun(
  { holder, now, hints }: { readonly holder: string; readonly now: () => Date; readonly hints: CommandHints },
  records: RunRecords,
  {
    after,
    ...record
  }: Omit<RunRecord, 'by' | 'run' | 'since'> & { readonly after: Pick<ObservedRun, 'pointer'> },
): { readonly run: string; readonly journal: Journal } {
  const run = runName(now(), randomBytes(2).toString('hex'));
  const next = { run, ...record, by: holder, since: now().toISOString() };
  const status = hints.other('status');
  return { run, journal: pointedJournalAt(records, { next, after: after.pointer, status }) };
}

/** Names a new run. Names sort by time, and `salt` distinguishes two in the same second. */
export function runName(now: Date, salt: string): string {
  const stamp = now
    .toISOString()
    .replaceAll(/\.\d+Z$|[-:]/g, '')
    .toLowerCase();
  return `${stamp}-${salt}`;
}

/** The journal of a new run, which begins only if no other has begun since `after` was read. `status` is the command that shows the other run. */
function pointedJournalAt(
  records: RunRecords,
  {
    next,
    after,
    status,
  }: { readonly next: RunRecord; readonly after: CurrentRun; readonly status: NextStep },
): Journal {
  const pointer = pointerOf(records);
  const begin = async (): Promise<'begun' | 'taken'> => {
    if ((await pointer.begin(next, after)) === 'begun') return 'begun';
    // Reads the pointer again, because this run's own write may have succeeded with its response lost.
    return (await pointer.read()).record?.run === next.run ? 'begun' : 'taken';
  };
  return onceBegun(journalOf(records, next.run), begin, status);
}

/**
 * Wraps a journal so that the cluster's current-run pointer moves to this run before the first entry is written. Of two commands that plan
 * concurrently, only one begins its run. A retry of the first entry does not move the pointer again.
 */
export function onceBegun(
  journal: Journal,
  begin: () => Promise<'begun' | 'taken'>,
  next: NextStep,
): Journal {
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

function pointerOf({ s3, place }: RunRecords): S3CurrentRun {
  return new S3CurrentRun(s3, place);
}
