import type { Entry } from '@moult/rolling-upgrade/internal';
import { runRecordsOf } from '../../adopted/managed-adopted.js';
import { recordsOf, type MemberSession } from '../../provisioned/session/cluster-session.js';
import { printJournal, readRunJournal } from '../../rollout/journal.js';
import type { OpenAdopted, OpenProvisioned } from '../command.js';
import type { CommandRequest } from './index.js';

/** Reads a run's journal. With `print`, the entries go there as they arrive, and none is returned. */
async function run(
  owner: OpenAdopted | OpenProvisioned<MemberSession>,
  { print, ...options }: CommandRequest,
): Promise<readonly Entry[]> {
  const caller = 'session' in owner ? owner.session : owner.account;
  const records = 'session' in owner ? recordsOf(owner.session) : runRecordsOf(owner.account, owner.cluster);
  if (print === undefined) return readRunJournal(records, options.run, caller.hints);
  await printJournal(caller, records, { ...options, print });
  return [];
}

export { run as runAdopted, run as runProvisioned };
