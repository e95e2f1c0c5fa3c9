import type { Session } from './session.js';

/** A standby replays this much WAL in a few seconds, which is not worth the burst of writes that a checkpoint causes. */
const shortReplayBytes = 256 * 2 ** 20;

/**
 * Takes a checkpoint on a primary that has written much WAL since its last one. A restarted standby replays from the last checkpoint that
 * it has received, which can otherwise take minutes.
 */
export async function shortenReplay({ query }: Session): Promise<void> {
  const due = await query('select from pg_control_checkpoint() where pg_current_wal_lsn() - redo_lsn > $1', [
    shortReplayBytes,
  ]);
  if (due.length > 0) await query('checkpoint');
}
