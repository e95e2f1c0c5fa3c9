import { snapshotFolder as folderOf, type SnapshotStore } from '@moult/member-probe';

/** Stores snapshots as files in a folder. Only the owner may read them, because they contain all of etcd's data, including password hashes. */
export function snapshotFolder(folder: string): SnapshotStore {
  return folderOf(folder, '.db');
}
