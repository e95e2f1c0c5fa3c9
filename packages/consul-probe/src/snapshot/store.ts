import { snapshotFolder as folderOf, type SnapshotStore } from '@moult/member-probe/internal';
import type { SnapshotKey } from '@moult/service';

/** Stores snapshots as files in a folder. Only the owner may read them, because they contain all of Consul's data, including ACL tokens. With `findKey`, they are encrypted. */
export function snapshotFolder(folder: string, findKey?: () => Promise<SnapshotKey>): SnapshotStore {
  return folderOf(folder, '.snap', findKey);
}
