import { readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { errorMessage } from '@moult/rolling-upgrade';

/** A snapshot of a service's data on the operator's machine. It holds all data, including tokens. */
export interface LocalSnapshot {
  readonly path: string;
  /** The hash of the plan whose run saved it. */
  readonly plan: string;
  /** Milliseconds since the epoch. */
  readonly savedAt: number;
  readonly bytes: number;
  /** `undated`: its run has not ended, or an earlier version of Moult saved it. `partial`: its download has not ended. */
  readonly kind: 'dated' | 'partial' | 'undated';
  /** The name that the service's driver gave it: `PLAN-NODE.SUFFIX`. */
  readonly name: string;
}

/** Enough to keep the data from before an upgrade through its rollback and a repair. */
const keptRuns = 3;

/** As long as volume snapshots are kept. */
export const keptMs: number = 14 * 86_400_000;

/** A download that has written nothing for this long belongs to a killed command. */
const abandonedMs = 3_600_000;

const fileName = /^(\d{8}T\d{6}Z-)?(([0-9a-f]{64})-[\w.-]+\.\w+?(\.partial-\d+)?)$/;

/** The folder for the service's snapshots, below a cluster's local folder. */
export function snapshotsIn(clusterFolder: string): string {
  return join(clusterFolder, 'snapshots');
}

/** The names in a folder. A missing folder is empty. */
export function namesIn(folder: string): Promise<readonly string[]> {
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
  for (const file of await namesIn(folder)) {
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
 * Says where the snapshots are after a run. If the run has finished, it first dates them and deletes all but a few: a run that will be
 * resumed finds its snapshots by name. Never rejects, because the run's result does not depend on this.
 */
export async function settleLocalSnapshots(
  clusterFolder: string,
  end: { readonly kind: string },
  say: (line: string) => void,
): Promise<void> {
  try {
    if (end.kind === 'finished') await pruneAndDate(clusterFolder);
    for (const one of await listLocalSnapshots(clusterFolder))
      if (one.kind !== 'partial') say(`unencrypted copy of the data: ${describeLocalSnapshot(one)}`);
  } catch (error) {
    say(`warning: the snapshots in ${snapshotsIn(clusterFolder)} were not pruned: ${errorMessage(error)}`);
  }
}

/** Safety rule: a run's first snapshot is kept, because only that one predates every new node. The newest loses the fewest writes. */
async function pruneAndDate(clusterFolder: string): Promise<void> {
  const all = await listLocalSnapshots(clusterFolder);
  const complete = all.filter(({ kind }) => kind !== 'partial');
  // Snapshots of one plan that are dated already belong to an earlier run.
  const firsts = complete.filter(
    ({ plan, kind }, at) => complete[at - 1]?.plan !== plan || complete[at - 1]?.kind !== kind,
  );
  const kept = new Set([...firsts.slice(-keptRuns), ...complete.slice(-1)]);
  const isDownloading = ({ kind, savedAt }: LocalSnapshot): boolean =>
    kind === 'partial' && Date.now() - savedAt < abandonedMs;
  await removeLocalSnapshots(all.filter((one) => !kept.has(one) && !isDownloading(one)));
  for (const { path, name, kind, savedAt } of kept) {
    const date = new Date(savedAt).toISOString().replaceAll(/[-:]|\.\d+/g, '');
    if (kind === 'undated') await rename(path, join(snapshotsIn(clusterFolder), `${date}-${name}`));
  }
}
