import { setTimeout as sleep } from 'node:timers/promises';
import { processHost, processLives } from '@moult/aws/internal';

let lastStartMs = 0;

/**
 * Names the lease holder of a command that starts now. Safety rule: two commands of one process never share a name, even if they start in
 * the same millisecond, because each would take the other's lease for its own.
 */
export function createHolderName(user: string): string {
  lastStartMs = Math.max(Date.now(), lastStartMs + 1);
  return holderName(user, new Date(lastStartMs));
}

/** Builds a lease holder's name from which another process on this host can tell whether the holder is alive. */
export function holderName(user: string, now: Date): string {
  return `${user}@${processHost()}-${String(process.pid)}-${now.getTime().toString(36)}`;
}

/** The holder's start time by its own clock; null if its name does not contain one. Pure. */
export function heldSince(holder: string): Date | null {
  const [, started] = /@.+-\d+-([0-9a-z]+)$/.exec(holder) ?? [];
  const at = new Date(parseInt(started ?? '', 36));
  return Number.isNaN(at.getTime()) ? null : at;
}

/** Whether the lease holder was a process on this host that has exited. Always false for other hosts. Pure except for `lives`. */
export function hasDiedHere(holder: string, host: string, lives: (pid: number) => boolean): boolean {
  const [, where, pid] = /@(.+)-(\d+)-[0-9a-z]+$/.exec(holder) ?? [];
  return where === host && pid !== undefined && !lives(Number(pid));
}

/**
 * Waits for the lease of a runner that died on this host to expire, so that a killed command resumes when it is run again. Returns false if the holder
 * may be alive; the operator must then decide.
 */
export async function waitForStaleLease(
  taken: { readonly by: string; readonly until: number },
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<boolean> {
  if (!hasDiedHere(taken.by, processHost(), processLives)) return false;
  const ms = Math.max(1_000, taken.until - Date.now());
  say(`${taken.by} exited without releasing its lease, which expires in ${String(Math.ceil(ms / 1000))} s`);
  await sleep(ms, undefined, { signal });
  return true;
}
