import { createHash } from 'node:crypto';
import type { LoadInput, OfflineLoader } from '@moult/service';
import { dataPath } from '../guest/protocol.js';
import type { SshSession } from '../ssh/session.js';
import { quoted } from '../ssh/upload.js';

const file = `${dataPath}/restore.snapshot`;
const sourcePath = '/run/moult-source';

/** The upload chunk size: small enough for a slow tunnel to transfer within the deadline. */
const chunkBytes = 8 * 1024 * 1024;

/** A node that runs scripts as root. */
export interface ScriptTarget {
  readonly node: string;
  /** Opens the SSH session, and is called before every command. It must reject once the cluster's lease is lost. */
  readonly open: () => Promise<SshSession>;
  /** The deadline of each command (ms). */
  readonly deadlineMs: number;
  readonly signal?: AbortSignal;
}

/** A backup, and the stopped member that loads it. */
export interface SnapshotLoad extends Omit<LoadInput, 'node' | 'source' | 'volume'> {
  /** The systemd unit, without `.service`. */
  readonly service: string;
  readonly loader: OfflineLoader;
  /** The service's snapshot, or the ID of an attached source volume. */
  readonly data: Uint8Array | string;
}

/** Replaces a stopped member's data by a backup. Idempotent. */
export async function loadSnapshot(target: ScriptTarget, load: SnapshotLoad): Promise<void> {
  const { service, loader, data, ...input } = load;
  const guard = `mountpoint -q ${dataPath} || { echo 'the data volume is not mounted' >&2; exit 1; }
if systemctl is-active -q ${service}.service; then echo '${service} is running' >&2; exit 1; fi`;
  // Delete the old data before uploading the backup, because the volume may be full.
  const clear = `${guard}\nrm -rf ${dataPath}/${quoted(loader.directory)} ${file}`;
  const script = (source: string): string =>
    `${loader.script({ ...input, node: target.node, volume: dataPath, source })}\nrm -f ${file}\nsync -f ${dataPath}`;
  if (typeof data === 'string') return withSource(target, data, (source) => `${clear}\n${script(source)}`);
  await runAsRoot(target, clear);
  const hash = createHash('sha256');
  for (let start = 0; start < data.byteLength; start += chunkBytes) {
    const chunk = data.subarray(start, start + chunkBytes);
    hash.update(chunk);
    await runAsRoot(target, `${guard}\ncat >>${file}`, chunk);
  }
  await runAsRoot(
    target,
    `${guard}\necho '${hash.digest('hex')}  ${file}' | sha256sum -c >&2\n${script(file)}`,
  );
}

/** Runs a script with an attached volume mounted read-only. The mount is private, and ends with the script. */
export async function withSource(
  target: ScriptTarget,
  volume: string,
  script: (mountPoint: string) => string,
): Promise<void> {
  const mounted = `device=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${quoted(volume.replaceAll('-', ''))}
for _ in $(seq 60); do [ -b "$device" ] || sleep 1; done
mkdir -p ${sourcePath}
mount -t ext4 -o ro,nodev,nosuid,noexec "$device" ${sourcePath}
${script(sourcePath)}`;
  await runAsRoot(target, `exec unshare --mount sh -euc ${quoted(mounted)}`);
}

/** Runs a script of a restore, and returns its output. Rejects if it fails. */
export async function runAsRoot(
  { node, open, deadlineMs, signal }: ScriptTarget,
  script: string,
  input: Uint8Array = new Uint8Array(),
): Promise<string> {
  // `flock` makes this command wait for any command that a killed restore has left running on the instance.
  const command = `sudo -n flock /run/moult-restore.lock sh -euc ${quoted(`umask 077\ncd /\n${script}`)}`;
  const { ended, stdout, stderr } = await (await open()).exec(command, { input, deadlineMs, signal });
  signal?.throwIfAborted();
  if (ended.kind === 'exited' && ended.code === 0) return stdout;
  throw new Error(`A script failed on ${node} (${ended.kind}): ${stderr.trim().slice(-500)}`);
}
