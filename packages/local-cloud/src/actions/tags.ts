import type { Context } from '../context.js';
import { holdMetadata } from '../imds-view.js';
import type { Tags } from '../model/store.js';
import { ApiError } from '../protocol/error.js';
import { instanceOfInterface } from '../model/store.js';
import { noImage, noInstances, noSnapshot, noVolume } from './find.js';

/** EC2's names of the resource types that the local cloud stores itself, by id prefix. */
const types: Readonly<Record<string, string>> = {
  i: 'instance',
  vol: 'volume',
  snap: 'snapshot',
  ami: 'image',
  eni: 'network-interface',
  replacevol: 'replace-root-volume-task',
};

/** Returns EC2's name for the type of a resource that the local cloud stores itself. */
export function resourceType(id: string): string {
  return types[id.split('-')[0] ?? ''] ?? 'unknown';
}

/** Splits resource ids into those that the local cloud stores, which must exist, and those that moto stores. */
export function splitIds(
  context: Context,
  resourceIds: readonly string[],
): { mine: string[]; theirs: string[] } {
  const mine: string[] = [];
  const theirs: string[] = [];
  for (const id of resourceIds) (isMine(context, id) ? mine : theirs).push(id);
  return { mine, theirs };
}

function isMine({ store }: Context, id: string): boolean {
  const found = (record: unknown, missing: ApiError) => {
    if (record === undefined) throw missing;
    return true;
  };
  const prefix = id.split('-')[0] ?? '';
  switch (prefix) {
    case 'i':
      return found(store.instances.get(id), noInstances([id]));
    case 'vol':
      return found(store.volumes.get(id), noVolume(id));
    case 'snap':
      return found(store.snapshots.get(id), noSnapshot(id));
    case 'ami':
      return found(store.images.get(id), noImage(id));
    case 'replacevol':
      return store.rootTasks.get(id) !== undefined;
    case 'eni':
      return instanceOfInterface(store, id) !== undefined;
    default:
      return false;
  }
}

/** Changes the tags of locally stored resources. An image's tags are also saved to the image store before it returns. */
export async function changeTags(
  context: Context,
  ids: readonly string[],
  change: (tags: Tags) => Tags,
): Promise<void> {
  const { tags } = context.store;
  const changed = ids.map((id) => [id, change(tags.get(id) ?? {})] as const);
  for (const id of ids) holdMetadata(context, id);
  for (const [id, next] of changed) tags.put(id, next);
  await context.imageStore.retag(ids);
}
