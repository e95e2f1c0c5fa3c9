import type { OnlineLoader, RestoreContext } from '@moult/service';

/** A loader for a service that keeps no state through a restore. Its reset script counts as the step `load`. */
export function createOnlineLoader(
  onLoad: (context: RestoreContext, kept: Uint8Array | null) => unknown = () => undefined,
): OnlineLoader {
  return {
    kind: 'online',
    readKept: () => Promise.resolve({ data: null, warning: null, record: () => Promise.resolve() }),
    noteKept: () => Promise.resolve(),
    buildResetScript: () => '#load',
    load: async (context, kept) => {
      await onLoad(context, kept);
      return null;
    },
  };
}
