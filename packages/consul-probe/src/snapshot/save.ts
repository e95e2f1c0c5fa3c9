import type { CallOptions } from '@moult/member-probe';
import { saveSnapshot as save, type SnapshotStore } from '@moult/member-probe/internal';
import type { ConsulClient } from '../client/client.js';
import { inspectSnapshot, type SnapshotVerdict } from './inspect.js';

/**
 * Takes a snapshot, stores it and inspects the stored file. A bad one is discarded. An existing good snapshot with this name is reused if
 * it reaches the requested index.
 */
export function saveSnapshot(
  client: ConsulClient,
  store: SnapshotStore,
  wanted: { readonly name: string; readonly atLeast: number },
  options: CallOptions = {},
): Promise<SnapshotVerdict> {
  return save(store, wanted, {
    receive: (sink) => client.receiveSnapshot(sink, options),
    inspect: (file) => inspectSnapshot(file.bytes()),
    reached: ({ index }) => index,
    counts: 'index',
  });
}
