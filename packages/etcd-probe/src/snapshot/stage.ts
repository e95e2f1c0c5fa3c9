import { quoteForShell, receiveSnapshot, type SnapshotReceived } from '@moult/member-probe/internal';
import type { ClusterConnection } from '@moult/service';
import type { EtcdClient } from '../client/client.js';
import type { Credentials } from '../client/login.js';
import { defaultMaxSnapshotBytes } from '../client/snapshot.js';

/** How long the script may send nothing (ms). Saving the largest snapshot takes 5 minutes if gp3's 125 MiB/s must read and write it. */
const silenceMs = 600_000;

/** A node of a cluster that Moult has created. */
interface StagingNode {
  readonly node: string;
  readonly run: NonNullable<ClusterConnection['run']>;
  /** Null if the cluster has no login. */
  readonly readLogin: () => Promise<Credentials | null>;
}

/**
 * Saves a member's snapshot on its own volume, and downloads that file. A snapshot is a read transaction, during which etcd cannot reuse
 * freed pages, so a slow download would let the database grow towards its quota. If the node cannot save it, for example for lack of space,
 * the snapshot is streamed with `direct`, because a full volume must not prevent the backup that precedes its remedy.
 */
export function stageSnapshots(
  { node, run, readLogin }: StagingNode,
  direct: EtcdClient['receiveSnapshot'],
): EtcdClient['receiveSnapshot'] {
  return async (sink, options = {}) => {
    const { maxBytes = defaultMaxSnapshotBytes, onProgress } = options;
    const text = createStagingScript(node, await readLogin());
    const received = await receiveSnapshot({ sink, maxBytes }, async (take): Promise<SnapshotReceived> => {
      const file = new TransformStream<Uint8Array, Uint8Array>();
      const writer = file.writable.getWriter();
      const onOutput = (bytes: Uint8Array): Promise<void> => {
        onProgress?.();
        return writer.write(bytes);
      };
      const [{ code, stderr }, taken] = await Promise.all([
        run(node, { text, deadlineMs: silenceMs, onOutput }).finally(() =>
          writer.close().catch(() => undefined),
        ),
        take(file.readable, { member: node, question: 'a snapshot' }),
      ]);
      if (code !== 0 && taken.bytes > 0)
        throw new Error(`${node}: the download of the snapshot failed: ${stderr.trim()}`);
      return taken;
    });
    return received.bytes === 0 ? direct(sink, options) : { ...received, isStaged: true };
  };
}

/**
 * A script that saves a snapshot as the user `etcd`, and prints it. Safety rule: the volume must have room for the snapshot and for a
 * database of twice the size, because etcd stops if its volume fills. The file is unlinked before it is printed. Pure.
 */
function createStagingScript(node: string, login: Credentials | null): string {
  const script = `set -eu
cd /var/lib/moult/data/etcd
find . -maxdepth 1 -name 'moult-snapshot.*' -mmin +60 -exec rm -rf {} +
[ "$(df -B1 --output=avail . | tail -n 1)" -ge "$((2 * $(stat -c %s member/snap/db) + 268435456))" ]
folder=$(mktemp -d moult-snapshot.XXXXXX)
trap 'rm -rf "$folder"' EXIT
trap 'exit 1' HUP PIPE TERM
own=/run/etcd/secrets/server-${quoteForShell(node)}
${login === null ? '' : `export ETCDCTL_USER=${quoteForShell(login.name)} ETCDCTL_PASSWORD=${quoteForShell(login.password)}`}
etcdctl --endpoints https://127.0.0.1:2379 --cacert /run/etcd/secrets/client-ca --cert "$own" --key "$own" \\
  snapshot save "$folder/db" </dev/null >&2
exec 3<"$folder/db"
rm -r "$folder"
cat <&3`;
  return `printf '%s\\n' ${quoteForShell(script)} |
  setsid -w setpriv --reuid=etcd --regid=etcd --init-groups --no-new-privs env -i PATH=/usr/local/bin:/usr/bin:/bin sh`;
}
