import { execFile } from 'node:child_process';
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import { Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import { createGunzip } from 'node:zlib';
import {
  type CallOptions,
  downloadOptions,
  MemberRefused,
  reasonOf,
  snapshotFolder,
} from '@moult/member-probe';
import type { Description } from '../format/description.js';
import type { DescribedMember } from './member.js';

/** The limit for inspecting a download (ms), which may also receive nothing for this long. */
const deadlineMs = 10 * 60_000;

/** The limit of a snapshot command on a node (ms). It reports no progress, so the deadline of `save-snapshot` normally ends the wait. */
const commandMs = 2 * 3_600_000;

const suffix = '.snap';

/**
 * Takes and inspects a snapshot. A download is stored in `folder` and inspected locally; a command's snapshot stays on the leader's
 * instance and is inspected there. Returns the defect that the inspection found, or null.
 */
export async function takeSnapshot(
  snapshot: NonNullable<Description['snapshot']>,
  leader: DescribedMember,
  { folder, name }: { readonly folder: string; readonly name: string },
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
  const store = snapshotFolder(folder, suffix);
  await leader.request(snapshot, downloadOptions(options, deadlineMs), ({ body }) =>
    store.keep(name, async (sink) => {
      for await (const chunk of body) await sink.write(chunk);
    }),
  );
  const file = join(folder, `${name}${suffix}`);
  try {
    await (inspect === 'gzip' ? decompress(file) : runLocally(leader.words(inspect, { values: { file } })));
    return null;
  } catch (error) {
    await store.discard(name);
    return leader.redact(reasonOf(error));
  }
}

/** A gzip file ends with the length and the checksum of its content, so a truncated or damaged download fails. */
async function decompress(file: string): Promise<void> {
  const gunzip = createGunzip();
  await pipeline(
    createReadStream(file),
    gunzip,
    new Writable({ write: (_chunk, _encoding, next) => next() }),
  );
  if (gunzip.bytesWritten === 0) throw new Error('it is empty');
}

async function runLocally([program = '', ...words]: readonly string[]): Promise<void> {
  await promisify(execFile)(program, words, { timeout: deadlineMs, maxBuffer: 16 * 1024 * 1024 });
}
