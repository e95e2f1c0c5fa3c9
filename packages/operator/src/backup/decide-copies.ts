import type { BackupManifest, VolumeSnapshot } from '@moult/aws/internal';

/** The backups of both regions, oldest first, and the time in ms. */
export interface CopyInventory {
  readonly originals: readonly BackupManifest[];
  readonly copies: readonly BackupManifest[];
  /** The IDs of the copies that have objects, but no manifest. */
  readonly incomplete: readonly string[];
  readonly now: number;
}

/** The state of the copy of one EBS snapshot. */
export type SnapshotCopy = { readonly node: string; readonly original: string } & (
  | { readonly kind: 'missing' }
  | { readonly kind: 'completed' | 'pending'; readonly id: string }
  | { readonly kind: 'failed'; readonly id: string; readonly because: string }
);

const hasExpired = ({ expires }: BackupManifest, now: number): boolean => Date.parse(expires) < now;

/** The backups that lack a complete copy, newest first. An expired one counts only if it would be kept as the newest copy. Pure. */
export function listPendingCopies({ originals, copies, now }: CopyInventory): readonly BackupManifest[] {
  const copied = new Set(copies.map(({ id }) => id));
  const newest = [...copied, ...originals.map(({ id }) => id)].sort().at(-1);
  return originals
    .filter((one) => !copied.has(one.id) && (one.id === newest || !hasExpired(one, now)))
    .toReversed();
}

/**
 * The IDs of the expired and the abandoned copies. Safety rule: the newest complete copy is never among them, and neither is a complete copy
 * whose original is gone before its date, because that is the loss which copies exist for. Pure.
 */
export function listObsoleteCopies(inventory: CopyInventory): readonly string[] {
  const { copies, incomplete, now } = inventory;
  const pending = new Set(listPendingCopies(inventory).map(({ id }) => id));
  const expired = copies.slice(0, -1).filter((one) => hasExpired(one, now));
  return [...incomplete.filter((id) => !pending.has(id)), ...expired.map(({ id }) => id)];
}

/**
 * The snapshots of backups in the destination that no copy needs. Safety rule: a snapshot is spared while EC2 copies it, and while its
 * backup waits for other snapshots or for its manifest. Pure.
 */
export function listUnusedSnapshots(
  inventory: CopyInventory,
  snapshots: readonly VolumeSnapshot[],
): readonly string[] {
  const pending = new Set(listPendingCopies(inventory).map(({ id }) => id));
  const used = new Set(inventory.copies.flatMap((one) => Object.values(snapshotsByNode(one))));
  return snapshots
    .filter(({ backup }) => backup !== undefined && !pending.has(backup))
    .filter(({ id, state }) => state !== 'pending' && !used.has(id))
    .map(({ id }) => id);
}

/**
 * Finds the copy of each EBS snapshot of a backup. `started` has the copies that this command has started, by their originals' IDs, because
 * EC2 may not list them yet. Pure.
 */
export function findSnapshotCopies(
  manifest: BackupManifest,
  listed: readonly VolumeSnapshot[],
  started: ReadonlyMap<string, string>,
): readonly SnapshotCopy[] {
  return Object.entries(snapshotsByNode(manifest)).map(([node, original]): SnapshotCopy => {
    const own = started.get(original);
    const candidates = listed.filter((one) =>
      own === undefined ? one.backup === manifest.id && one.node === node : one.id === own,
    );
    for (const kind of ['completed', 'pending'] as const) {
      const found = candidates.find(({ state }) => state === kind);
      if (found !== undefined) return { node, original, kind, id: found.id };
    }
    const [failed] = candidates;
    if (failed !== undefined)
      return { node, original, kind: 'failed', id: failed.id, because: failed.stateMessage ?? failed.state };
    return own === undefined
      ? { node, original, kind: 'missing' }
      : { node, original, kind: 'pending', id: own };
  });
}

/** The manifest of a backup's copy. Safety rule: it is null until the copy of every snapshot is complete. Pure. */
export function describeCopy(
  manifest: BackupManifest,
  snapshots: readonly SnapshotCopy[],
): BackupManifest | null {
  const { data } = manifest;
  if (data.kind === 'snapshot') return manifest;
  const volumes = Object.fromEntries(
    snapshots.flatMap((one) => (one.kind === 'completed' ? [[one.node, one.id]] : [])),
  );
  const snapshot = volumes[data.node];
  if (snapshot === undefined || snapshots.some(({ kind }) => kind !== 'completed')) return null;
  return { ...manifest, data: { ...data, snapshot }, ...(manifest.volumes && { volumes }) };
}

/** Whether each EBS snapshot of a backup is listed as completed. Pure. */
export function hasAllSnapshots(manifest: BackupManifest, listed: readonly VolumeSnapshot[]): boolean {
  return Object.values(snapshotsByNode(manifest)).every((id) =>
    listed.some((one) => one.id === id && one.state === 'completed'),
  );
}

function snapshotsByNode({ data, volumes }: BackupManifest): Readonly<Record<string, string>> {
  return volumes ?? (data.kind === 'volume' ? { [data.node]: data.snapshot } : {});
}
