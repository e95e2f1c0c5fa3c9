import { readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { readKeyLocation } from '@moult/member-probe/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { shellWord } from '../messages/shell-word.js';

/** A snapshot of a service's data on the operator's machine. It holds all data, including tokens. */
export interface LocalSnapshot {
  readonly path: string;
  /** The hash of the plan whose run saved it. */
  readonly plan: string;
  /** When the snapshot was saved, in milliseconds since the epoch. */
  readonly savedAt: number;
  readonly bytes: number;
  /**
   * The file's state. Its name gets a date when its run ends; `undated` means that the run is unfinished, or an earlier Moult version saved
   * it. `partial` is an unfinished download.
   */
  readonly kind: 'dated' | 'partial' | 'undated';
  /** The file name that the service's driver chose: `PLAN-NODE.SUFFIX`. */
  readonly name: string;
}

/** The number of runs whose snapshots are kept: enough for the data from before an upgrade to survive its rollback and a repair. */
const keptRuns = 3;

/** How long local snapshots are kept (ms): two weeks, like volume snapshots. */
export const keptMs: number = 14 * 86_400_000;

/** A partial download that has not grown for this long (ms) belongs to a killed command. */
const abandonedMs = 3_600_000;

const fileName = /^(\d{8}T\d{6}Z-)?(([0-9a-f]{64})-[\w.-]+\.\w+?(\.partial-\d+)?)$/;

/** The folder for the service's snapshots, below a cluster's local folder. */
export function snapshotsIn(clusterFolder: string): string {
  return join(clusterFolder, 'snapshots');
}

/** The names in a folder. A missing folder is empty. */
export function listFolder(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch((error: unknown) => {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code === 'ENOENT' || code === 'ENOTDIR') return [];
    throw error;
  });
}

/** Lists a cluster's snapshots, oldest first. Files that Moult has not named are ignored. */
export async function listLocalSnapshots(clusterFolder: string): Promise<readonly LocalSnapshot[]> {
  const folder = snapshotsIn(clusterFolder);
  const found: LocalSnapshot[] = [];
  for (const file of await listFolder(folder)) {
    const [, date, name, plan] = fileName.exec(file) ?? [];
    if (name === undefined || plan === undefined) continue;
    const path = join(folder, file);
    const { mtimeMs, size } = await stat(path);
    const complete = date === undefined ? 'undated' : 'dated';
    const kind = /\.partial-\d+$/.test(name) ? 'partial' : complete;
    found.push({ path, plan, name, kind, savedAt: mtimeMs, bytes: size });
  }
  return found.sort((one, other) => one.savedAt - other.savedAt);
}

/** Deletes these snapshots. */
export async function removeLocalSnapshots(snapshots: readonly LocalSnapshot[]): Promise<void> {
  for (const { path } of snapshots) await rm(path, { force: true });
}

/** Whether a snapshot is past its retention. Pure. */
export function hasExpired({ savedAt }: LocalSnapshot, now: number): boolean {
  return now - savedAt > keptMs;
}

/** The path and size of a snapshot. Pure. */
export function describeLocalSnapshot({ path, bytes }: LocalSnapshot): string {
  return `${path} (${String(Math.ceil(bytes / 2 ** 20))} MiB)`;
}

/**
 * Prints where the local snapshots are after a run. If the run has finished, it first adds the date to their names and deletes all but a
 * few; an unfinished run needs the original names to resume. Never rejects, because the run's result does not depend on this.
 */
export async function settleLocalSnapshots(
  clusterFolder: string,
  end: { readonly kind: string },
  say: (line: string) => void,
): Promise<void> {
  try {
    if (end.kind === 'finished') await pruneAndDate(clusterFolder);
    for (const one of await listLocalSnapshots(clusterFolder))
      if (one.kind !== 'partial')
        say(
          `${(await isEncrypted(one)) ? 'encrypted' : 'unencrypted'} copy of the data: ${describeLocalSnapshot(one)}`,
        );
  } catch (error) {
    say(`warning: the snapshots in ${snapshotsIn(clusterFolder)} were not pruned: ${errorMessage(error)}`);
  }
}

/** For `status`: names the snapshots that are not encrypted, with the command that deletes them. Never rejects. */
export async function sayUnencryptedSnapshots(
  clusterFolder: string,
  say: (line: string) => void,
): Promise<void> {
  try {
    const paths: string[] = [];
    for (const one of await listLocalSnapshots(clusterFolder))
      if (!isDownloading(one) && !(await isEncrypted(one))) paths.push(shellWord(one.path));
    if (paths.length === 0) return;
    say(
      `warning: this machine has unencrypted snapshots with all data. Once you no longer need them for a restore, delete them: rm ${paths.join(' ')}`,
    );
  } catch (error) {
    say(`warning: the snapshots in ${snapshotsIn(clusterFolder)} cannot be checked: ${errorMessage(error)}`);
  }
}

async function isEncrypted({ path }: LocalSnapshot): Promise<boolean> {
  return (await readKeyLocation(path)) !== null;
}

function isDownloading({ kind, savedAt }: LocalSnapshot): boolean {
  return kind === 'partial' && Date.now() - savedAt < abandonedMs;
}

/**
 * Deletes old snapshots, and adds the date to the names of the rest. Safety rule: each recent run's first snapshot is kept, because only
 * that one predates every new node. The newest is kept too, because it loses the fewest writes.
 */
async function pruneAndDate(clusterFolder: string): Promise<void> {
  const all = await listLocalSnapshots(clusterFolder);
  const complete = all.filter(({ kind }) => kind !== 'partial');
  // Finds the first snapshot of each run. One plan may have had two runs: its already dated snapshots belong to the earlier one.
  const firsts = complete.filter(
    ({ plan, kind }, at) => complete[at - 1]?.plan !== plan || complete[at - 1]?.kind !== kind,
  );
  const kept = new Set([...firsts.slice(-keptRuns), ...complete.slice(-1)]);
  await removeLocalSnapshots(all.filter((one) => !kept.has(one) && !isDownloading(one)));
  for (const { path, name, kind, savedAt } of kept) {
    const date = new Date(savedAt).toISOString().replaceAll(/[-:]|\.\d+/g, '');
    if (kind === 'undated') await rename(path, join(snapshotsIn(clusterFolder), `${date}-${name}`));
  }
}
