import { createHash } from 'node:crypto';
import type { LoadInput, OfflineLoader } from '@moult/service';
import { dataPath } from '../guest/protocol.js';
import type { SshSession } from '../ssh/session.js';
import { quoted } from '../ssh/upload.js';
import {
  appendScript,
  buildBeginScript,
  buildCopyScript,
  buildEndScript,
  discardScript,
  partialPath,
  stagedPath,
  stagingPath,
} from './staging-scripts.js';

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
  /** False for scripts that change no member, which must neither wait for a restore nor delay one. Default: true. */
  readonly isLocked?: boolean;
}

/** The service's snapshot, in memory or as a repeatable stream. */
type SnapshotData = Uint8Array | (() => AsyncIterable<Uint8Array>);

/** A backup, and the member that loads it. */
export interface SnapshotLoad extends Omit<LoadInput, 'node' | 'source' | 'volume'> {
  /** The systemd unit, without `.service`. */
  readonly service: string;
  readonly loader: OfflineLoader;
  /** The service's snapshot, or the ID of an attached source volume. */
  readonly data: SnapshotData | string;
}

/** The result of copying a backup beside a member's data. */
type Staging =
  | { readonly kind: 'nothing-to-copy' | 'staged' }
  | { readonly kind: 'skipped'; readonly because: string };

/** Copies a backup beside a running member's data if there is room, so that {@link loadSnapshot} only has to move it. Idempotent. */
export async function stageSnapshot(
  target: ScriptTarget,
  load: SnapshotLoad,
  bytes: number,
): Promise<Staging> {
  const { data, restore } = load;
  const parse = (answer: string): Staging =>
    answer === 'staged' ? { kind: answer } : { kind: 'skipped', because: answer };
  if (typeof data === 'string') {
    const directory = load.loader.selectData?.(buildInput(target, load, sourcePath));
    if (directory === undefined) return { kind: 'nothing-to-copy' };
    return parse(await runAsRoot(target, wrapInMount(data, buildCopyScript(restore, directory))));
  }
  const begun = await runAsRoot(target, buildBeginScript(restore, String(Math.ceil(bytes / 1024))));
  if (begun !== '') return parse(begun);
  const refusal = await uploadSnapshot(target, data, partialPath, appendScript);
  return parse(refusal ?? (await runAsRoot(target, buildEndScript(restore))));
}

/** Removes the copy that {@link stageSnapshot} made. */
export async function discardStagedSnapshot(target: ScriptTarget): Promise<void> {
  await runAsRoot(target, discardScript);
}

/** Shell code that fails unless the data volume is mounted and the service is stopped. */
export function buildStoppedGuard(service: string): string {
  return `mountpoint -q ${dataPath} || { echo 'the data volume is not mounted' >&2; exit 1; }
if systemctl is-active -q ${service}.service; then echo '${service} is running' >&2; exit 1; fi`;
}

/** Replaces a stopped member's data by a backup. Idempotent. */
export async function loadSnapshot(target: ScriptTarget, load: SnapshotLoad): Promise<void> {
  const { service, loader, data } = load;
  const guard = buildStoppedGuard(service);
  const [live, staged] = [`${dataPath}/${quoted(loader.directory)}`, stagedPath(load.restore)];
  const copy = typeof data === 'string' ? `${live}.restored` : file;
  // Delete the old data before copying the backup, because the volume may be full. The staged copy is used only once, because the loader
  // changes it.
  const clear = `${guard}
rm -rf ${live} ${live}.restored ${file}
if [ -e ${staged} ]; then mv -T ${staged} ${copy}; printf staged; fi
rm -rf ${stagingPath}
sync -f ${dataPath}`;
  const input = buildInput(target, load, typeof data === 'string' ? sourcePath : file);
  const script = `${loader.script(input)}\nrm -f ${file}\nsync -f ${dataPath}`;
  if (typeof data === 'string') {
    const directory = loader.selectData?.(input);
    const fill = directory === undefined ? '' : `[ -e ${copy} ] || cp -a ${directory} ${copy}`;
    await withSource(target, data, () => `${clear}\n${fill}\n${script}`);
    return;
  }
  if ((await runAsRoot(target, clear)) !== 'staged') {
    const refusal = await uploadSnapshot(target, data, file, `${guard}\ncat >>${file}`);
    if (refusal !== null) throw new Error(`The upload to ${target.node} ended early: ${refusal}`);
  }
  await runAsRoot(target, `${guard}\n${script}`);
}

function buildInput(
  { node }: ScriptTarget,
  { service: _service, loader: _loader, data: _data, ...input }: SnapshotLoad,
  source: string,
): LoadInput {
  return { ...input, node, volume: dataPath, source };
}

/** Sends each chunk to the script `append`, and verifies the file at `path`. If the script prints a reason to stop, returns that instead. */
async function uploadSnapshot(
  target: ScriptTarget,
  data: SnapshotData,
  path: string,
  append: string,
): Promise<string | null> {
  const hash = createHash('sha256');
  for await (const chunk of readChunks(data)) {
    hash.update(chunk);
    const answer = await runAsRoot(target, append, chunk);
    if (answer !== '') return answer;
  }
  await runAsRoot(target, `echo '${hash.digest('hex')}  ${path}' | sha256sum -c >&2`);
  return null;
}

async function* readChunks(data: SnapshotData): AsyncIterable<Uint8Array> {
  for await (const part of typeof data === 'function' ? data() : [data])
    for (let start = 0; start < part.byteLength; start += chunkBytes)
      yield part.subarray(start, start + chunkBytes);
}

/** Runs a script with an attached volume mounted read-only. The mount is private, and ends with the script. Returns its output. */
export function withSource(
  target: ScriptTarget,
  volume: string,
  script: (mountPoint: string) => string,
): Promise<string> {
  return runAsRoot(target, wrapInMount(volume, script(sourcePath)));
}

function wrapInMount(volume: string, script: string): string {
  const mounted = `device=/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${quoted(volume.replaceAll('-', ''))}
for _ in $(seq 60); do [ -b "$device" ] || sleep 1; done
mkdir -p ${sourcePath}
mount -t ext4 -o ro,nodev,nosuid,noexec "$device" ${sourcePath}
${script}`;
  return `exec unshare --mount sh -euc ${quoted(mounted)}`;
}

/** Runs a script of a restore, and returns its output. Rejects if it fails. */
export async function runAsRoot(
  { node, open, deadlineMs, signal, isLocked = true }: ScriptTarget,
  script: string,
  input: Uint8Array = new Uint8Array(),
): Promise<string> {
  // `flock` makes this command wait for any command that a killed restore has left running on the instance.
  const lock = isLocked ? 'flock /run/moult-restore.lock ' : '';
  const command = `sudo -n ${lock}sh -euc ${quoted(`umask 077\ncd /\n${script}`)}`;
  const { ended, stdout, stderr } = await (await open()).exec(command, { input, deadlineMs, signal });
  signal?.throwIfAborted();
  if (ended.kind === 'exited' && ended.code === 0) return stdout;
  throw new Error(`A script failed on ${node} (${ended.kind}): ${stderr.trim().slice(-500)}`);
}
