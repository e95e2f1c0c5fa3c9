import type { Entry } from '@moult/rolling-upgrade/internal';
import { runRecordsOf } from '../../adopted/managed-adopted.js';
import type { RunRecords } from '../../state/current-run.js';
import { recordsOf, type MemberSession } from '../../provisioned/session/cluster-session.js';
import { printJournal, readRunJournal } from '../../rollout/journal.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Reads a run's journal. */
export function runProvisioned(
  { session }: OpenProvisioned<MemberSession>,
  request: CommandRequest,
): Promise<readonly Entry[]> {
  return readOrPrint(session, recordsOf(session), request);
}

/** Reads a run's journal. */
export function runAdopted(
  { account, cluster }: OpenAdopted,
  request: CommandRequest,
): Promise<readonly Entry[]> {
  return readOrPrint(account, runRecordsOf(account, cluster), request);
}

/** With `print`, the entries go there as they arrive, and none is returned. */
async function readOrPrint(
  caller: Parameters<typeof printJournal>[0],
  records: RunRecords,
  { print, ...options }: CommandRequest,
): Promise<readonly Entry[]> {
  if (print === undefined) return readRunJournal(records, options.run, caller.hints);
  await printJournal(caller, records, { ...options, print });
  return [];
}
