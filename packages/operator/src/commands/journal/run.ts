import { setTimeout as sleep } from 'node:timers/promises';
import { listRuns, S3SettingsJournal } from '@moult/aws/internal';
import type { Entry, Journal } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { runRecordsOf } from '../../adopted/with-adopted-lease.js';
import type { CommandHints } from '../../messages/command-hints.js';
import { recordsOf, type MemberSession } from '../../provisioned/session/cluster-session.js';
import { observeCurrentRun, journalOf, type RunRecords } from '../../state/current-run.js';
import { readFinalizations } from '../../state/finalization-record.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest, LaterEvent } from './index.js';

/** The polling interval of `--follow` (ms). */
const followMs = 1_000;

/** Reads the journal of a run. */
async function readJournal(
  owner: OpenAdopted | OpenProvisioned<MemberSession>,
  request: CommandRequest,
): Promise<readonly Entry[]> {
  const { hints, interrupts } = 'session' in owner ? owner.session : owner.account;
  const records = 'session' in owner ? recordsOf(owner.session) : runRecordsOf(owner.account, owner.cluster);
  const run = await chooseRun(records, request.run, hints);
  const entries = await readEntries(journalOf(records, run), request, {
    isStopped: () => interrupts.first.aborted,
    pause: () => sleep(followMs, undefined, { signal: interrupts.first }).catch(() => undefined),
  });
  if (request.onLaterEvent !== undefined)
    for (const event of await readLaterEvents(records, run)) request.onLaterEvent(event);
  return entries;
}

export { readJournal as runAdopted, readJournal as runProvisioned };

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

/** Reads each entry once. With `follow`, polls for new entries until the run finishes or a stop is requested. */
export async function readEntries(
  source: Pick<Journal, 'read'>,
  { follow = false, onEntry }: Pick<CommandRequest, 'follow' | 'onEntry'>,
  person: { readonly isStopped: () => boolean; readonly pause: () => Promise<void> },
): Promise<readonly Entry[]> {
  const all: Entry[] = [];
  for (;;) {
    const entries = await source.read(all.length);
    for (const entry of entries) onEntry?.(entry);
    all.push(...entries);
    const ended = entries.some(({ fact }) => fact.kind === 'finished');
    if (!follow || ended || person.isStopped()) return all;
    await person.pause();
  }
}
