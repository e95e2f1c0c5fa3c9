import { dataPath } from '@moult/aws/internal';
import type { ClusterConnection } from '@moult/service';

/** It touches the mount only once on each instance, so that it never keeps a volume busy that is being unmounted. */
const script = `if grep " $1 " /proc/mounts | grep -qv discard; then mount -o remount,discard "$1"; fi`;

const everyMs = 10_000;

/**
 * Makes the members' file systems release deleted blocks, also on new instances, until disposal. ext4 allocates large files in turn across
 * a whole volume, so the local cloud's sparse volume files would otherwise grow to their full size, and so would every snapshot.
 */
export function keepDiscarding({ nodes, run }: ClusterConnection): Disposable {
  const remount = (): void => {
    // A node that is being replaced is unreachable. `guardDisk` protects the host if the remount never succeeds.
    for (const node of nodes)
      run?.(node, { text: script, arguments: [dataPath], deadlineMs: everyMs }).catch(() => undefined);
  };
  const timer = setInterval(remount, everyMs);
  remount();
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
