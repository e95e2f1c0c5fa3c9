import { execFile } from 'node:child_process';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { createGunzip } from 'node:zlib';
import { type CallOptions, MemberRefused } from '@moult/member-probe';
import { downloadOptions, reasonOf, snapshotFolder, type StoredFile } from '@moult/member-probe/internal';
import type { DriverInput } from '@moult/service';
import type { Description } from '../format/description.js';
import type { DescribedMember } from './member.js';

/** The limit for inspecting a download (ms), which may also receive nothing for this long. */
const deadlineMs = 10 * 60_000;

/** The limit of a snapshot command on a node (ms). It reports no progress, so the deadline of `save-snapshot` normally ends the wait. */
const commandMs = 2 * 3_600_000;

const suffix = '.snap';

/** Where a downloaded snapshot is stored, and how it is encrypted. */
interface SnapshotTarget extends Pick<DriverInput, 'snapshotKey'> {
  readonly folder: string;
  readonly name: string;
}

/**
 * Takes and inspects a snapshot. A download is stored in `folder` and inspected locally; a command's snapshot stays on the leader's
 * instance and is inspected there. Returns the defect that the inspection found, or null.
 */
export async function takeSnapshot(
  snapshot: NonNullable<Description['snapshot']>,
  leader: DescribedMember,
  { folder, name, snapshotKey }: SnapshotTarget,
  options: CallOptions,
): Promise<string | null> {
  const { inspect, program } = snapshot;
  const limits = { ...options, deadlineMs: commandMs };
  if (snapshot.run !== undefined && inspect !== 'gzip') {
    await leader.send(snapshot, limits);
    return leader.send({ run: inspect, ...(program === undefined ? {} : { program }) }, limits).then(
      () => null,
      (error: unknown) => (error instanceof MemberRefused ? reasonOf(error) : Promise.reject(error as Error)),
    );
  }
  const store = snapshotFolder(folder, suffix, snapshotKey);
  await leader.request(snapshot, downloadOptions(options, deadlineMs), ({ body }) =>
    store.keep(name, async (sink) => {
      for await (const chunk of body) await sink.write(chunk);
    }),
  );
  await using stored = await store.open(name);
  if (stored === null) return 'the saved snapshot has disappeared';
  // The name marks the decrypted copy as a partial file, which a later run deletes if this command is killed.
  const file = join(folder, `${name}${suffix}.partial-${String(process.pid)}`);
  try {
    await (inspect === 'gzip'
      ? decompress(stored)
      : runOnCopy(leader.words(inspect, { values: { file } }), stored, file));
    return null;
  } catch (error) {
    await store.discard(name);
    return leader.redact(reasonOf(error));
  }
}

/** A gzip file ends with the length and the checksum of its content, so a truncated or damaged download fails. */
async function decompress(file: StoredFile): Promise<void> {
  const gunzip = createGunzip();
  await pipeline(file.bytes(), gunzip, new Writable({ write: (_chunk, _encoding, next) => next() }));
  if (gunzip.bytesWritten === 0) throw new Error('it is empty');
}

/** Runs the description's command, which cannot decrypt the snapshot, on a temporary copy at `path`. */
async function runOnCopy(
  [program = '', ...words]: readonly string[],
  file: StoredFile,
  path: string,
): Promise<void> {
  try {
    await writeFile(path, file.bytes(), { mode: 0o600 });
    await promisify(execFile)(program, words, { timeout: deadlineMs, maxBuffer: 16 * 1024 * 1024 });
  } finally {
    await rm(path, { force: true });
  }
}
