import { setTimeout as sleep } from 'node:timers/promises';
import { listRuns, S3SettingsJournal, type SettingsEntry } from '@moult/aws/internal';
import { spelledOut, terminalLine } from '@moult/image-builder/internal';
import { type Deadlines, type Entry, type Journal, spanText } from '@moult/rolling-upgrade/internal';
import type { Interrupts } from '../messages/interrupts.js';
import type { CommandHints } from '../messages/command-hints.js';
import { CommandFailed } from '@moult/service';
import { observeCurrentRun, journalOf, type RunRecords } from '../state/current-run.js';
import { readFinalizations } from '../state/finalization-record.js';

/** The polling interval of `--follow` (ms). */
const followMs = 1_000;

/** The options of `journal`. */
export interface JournalOptions {
  /** The name of the run to print. Default: the current or last run. */
  readonly run?: string | undefined;
  readonly follow?: true | undefined;
  readonly json?: true | undefined;
  /** Receives each line. */
  readonly print: (line: string) => void;
}

/** Prints a run's journal. With `follow`, continues until the run finishes or the command is interrupted. */
export async function printJournal(
  { interrupts, hints }: { readonly interrupts: Interrupts; readonly hints: CommandHints },
  records: RunRecords,
  { run: named, follow, json, print: write }: JournalOptions,
): Promise<void> {
  const run = await chooseRun(records, named, hints);
  const asText = json === true ? spelledOut : terminalLine;
  const print = (line: string): void => write(asText(line));
  const { first } = interrupts;
  await printEntries(
    journalOf(records, run),
    { follow: follow === true, json: json === true, print },
    {
      isStopped: () => first.aborted,
      pause: () => sleep(followMs, undefined, { signal: first }).catch(() => undefined),
    },
  );
  // The events after the run are appended only to the text output, because every line of `--json` must be a journal entry.
  if (json !== true) for (const event of await readLaterEvents(records, run)) print(laterEventLine(event));
}

/** Reads the journal of a run. Default: the current or last one. */
export async function readRunJournal(
  records: RunRecords,
  named: string | undefined,
  hints: CommandHints,
): Promise<readonly Entry[]> {
  return journalOf(records, await chooseRun(records, named, hints)).read(0);
}

async function chooseRun(
  records: RunRecords,
  named: string | undefined,
  hints: CommandHints,
): Promise<string> {
  const run = named ?? (await observeCurrentRun(records)).pointer.record?.run;
  const { bucket, prefix } = records.place;
  const runs = await listRuns(records.s3, { bucket, prefix: `${prefix}journal/` });
  if (run !== undefined && runs.includes(run)) return run;
  const known =
    runs.length === 0 ? 'the cluster has had no runs yet' : `the recorded runs are ${runs.join(', ')}`;
  throw CommandFailed.of(
    'no-run',
    1,
    `There is no run ${run ?? 'to show'}: ${known}.`,
    hints.other('status'),
  );
}

/** An event of a finalization, or of a change of cluster settings. */
interface LaterEvent extends Pick<SettingsEntry, 'at' | 'by' | 'run' | 'says'> {
  readonly kind: string;
  readonly subject: string;
}

async function readLaterEvents(records: RunRecords, run: string): Promise<readonly LaterEvent[]> {
  const [finalizations, settings] = await Promise.all([
    readFinalizations(records),
    new S3SettingsJournal(records.s3, records.place).read(),
  ]);
  const events = [
    ...finalizations.entries.map((one) => ({
      ...one,
      subject: `finalization to ${one.target}`,
      says: one.because ?? '',
    })),
    ...settings.entries.map((one) => ({ ...one, subject: `${one.node ?? 'cluster'} settings` })),
  ];
  return events.filter((event) => event.run === run).sort((one, other) => one.at.localeCompare(other.at));
}

/** An event that followed the run, in the columns of {@link entryLine}. */
function laterEventLine({ at, kind, subject, says, by }: LaterEvent): string {
  return `   -  ${at.slice(0, 19)}  ${kind.padEnd(16)}  ${subject.padEnd(30)}  ${says}${says === '' ? '' : '  '}(${by})`;
}

/** Prints each entry once. With `follow`, polls for new entries until the run finishes or a stop is requested. */
export async function printEntries(
  source: Pick<Journal, 'read'>,
  how: { readonly follow: boolean; readonly json: boolean; readonly print: (line: string) => void },
  person: { readonly isStopped: () => boolean; readonly pause: () => Promise<void> },
): Promise<void> {
  let next = 0;
  for (;;) {
    const entries = await source.read(next);
    for (const entry of entries) how.print(how.json ? JSON.stringify(entry) : entryLine(entry));
    next += entries.length;
    const ended = entries.some(({ fact }) => fact.kind === 'finished');
    if (!how.follow || ended || person.isStopped()) return;
    await person.pause();
  }
}

/** One line of a journal. Pure. */
export function entryLine({ seq, at, by, fact }: Entry): string {
  const { kind, ...rest } = fact;
  const where = fact.kind === 'checked' ? `${fact.check.node ?? 'cluster'} ${fact.check.at}` : '';
  const who = 'subject' in rest ? `${rest.subject} ${rest.step}` : where;
  const what = detailOf(fact);
  const stamp = new Date(at).toISOString().slice(0, 19);
  return `${String(seq).padStart(4)}  ${stamp}  ${kind.padEnd(16)}  ${who.padEnd(30)}  ${what}${what === '' ? '' : '  '}(${by})`;
}

/** Formats deadlines as `prove 30 min, launch 20 min`. */
export function describeDeadlines(deadlinesMs: Deadlines): string {
  return Object.entries(deadlinesMs)
    .map(([step, ms]) => `${step} ${spanText(ms)}`)
    .join(', ');
}

function detailOf(fact: Entry['fact']): string {
  if (fact.kind === 'plan-accepted') return fact.plan.cautions.join(' ');
  if (fact.kind === 'checked') return `${fact.check.name}: ${fact.result}: ${fact.says}`;
  if (fact.kind === 'deadlines-raised' && fact.memberMs !== undefined)
    return `memberMs ${spanText(fact.memberMs)}: ${fact.because}`;
  if (fact.kind === 'deadlines-raised' && Object.keys(fact.deadlinesMs).length > 0)
    return `${describeDeadlines(fact.deadlinesMs)}: ${fact.because}`;
  if ('effect' in fact) return fact.effect.kind;
  if ('because' in fact) return fact.because;
  return 'says' in fact ? fact.says : '';
}
