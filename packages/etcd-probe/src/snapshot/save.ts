import type { CallOptions } from '@moult/member-probe';
import { saveSnapshot as save, type SnapshotStore } from '@moult/member-probe/internal';
import type { EtcdClient } from '../client/client.js';
import { inspectSnapshot, type SnapshotVerdict } from './inspect.js';

/**
 * Takes a snapshot, stores it and inspects the stored file. A bad one is discarded. An existing good snapshot with this name is reused if
 * it reaches the requested revision.
 */
export function saveSnapshot(
  client: Pick<EtcdClient, 'receiveSnapshot'>,
  store: SnapshotStore,
  wanted: { readonly name: string; readonly atLeast: number },
  options: CallOptions = {},
): Promise<SnapshotVerdict> {
  return save(store, wanted, {
    receive: (sink) => client.receiveSnapshot(sink, options),
    inspect: inspectSnapshot,
    reached: ({ revision }) => revision,
    counts: 'revision',
  });
}
