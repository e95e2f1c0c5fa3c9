import { createHash } from 'node:crypto';
import type { LoadInput, SnapshotLoader } from '@moult/service';
import { dataPath } from '../guest/protocol.js';
import type { SshSession } from '../ssh/session.js';
import { quoted } from '../ssh/upload.js';

const file = `${dataPath}/restore.snapshot`;

/** Small enough for a slow tunnel within the deadline. */
const chunkBytes = 8 * 1024 * 1024;

/** Deadline of each command (ms). Loading a snapshot of some gigabytes takes minutes. */
const deadlineMs = 600_000;

/** A snapshot, and the stopped member that loads it. */
export interface SnapshotLoad extends Omit<LoadInput, 'file' | 'volume'> {
  /** The systemd unit, without `.service`. */
  readonly service: string;
  readonly loader: Extract<SnapshotLoader, { readonly kind: 'offline' }>;
  readonly snapshot: Uint8Array;
}

/**
 * Replaces a stopped member's data by a snapshot, which travels on standard input. Idempotent. `open` is called before every command, and must
 * reject once the lease is lost.
 */
export async function loadSnapshot(open: () => Promise<SshSession>, load: SnapshotLoad): Promise<void> {
  const { cluster, node, restore, service, loader, snapshot } = load;
  const run = async (script: string, input: Uint8Array = new Uint8Array()): Promise<void> => {
    const guarded = `umask 077
mountpoint -q ${dataPath} || { echo 'the data volume is not mounted' >&2; exit 1; }
if systemctl is-active -q ${service}.service; then echo '${service} is running' >&2; exit 1; fi
${script}`;
    // The lock waits for a command that a killed restore has left running.
    const command = `sudo -n flock /run/moult-restore.lock sh -euc ${quoted(guarded)}`;
    const { ended, stderr } = await (await open()).exec(command, { input, deadlineMs });
    if (ended.kind === 'exited' && ended.code === 0) return;
    throw new Error(`${node} did not load the snapshot (${ended.kind}): ${stderr.trim().slice(-500)}`);
  };
  // The old data goes first, because the volume may be full.
  await run(`rm -rf ${dataPath}/${quoted(loader.directory)} ${file}`);
  const hash = createHash('sha256');
  for (let start = 0; start < snapshot.byteLength; start += chunkBytes) {
    const chunk = snapshot.subarray(start, start + chunkBytes);
    hash.update(chunk);
    await run(`cat >>${file}`, chunk);
  }
  await run(`echo '${hash.digest('hex')}  ${file}' | sha256sum -c >&2
${loader.script({ cluster, node, restore, volume: dataPath, file })}
rm ${file}
sync -f ${dataPath}`);
}
