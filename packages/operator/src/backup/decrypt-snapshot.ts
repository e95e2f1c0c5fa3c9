import { open, rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { readSnapshotKey } from '@moult/aws/internal';
import {
  openSnapshot,
  readKeyLocation,
  SnapshotDamaged,
  type StoredFile,
} from '@moult/member-probe/internal';
import { errorMessage } from '@moult/rolling-upgrade/internal';
import { CommandFailed } from '@moult/service';
import { type Account, type AccountInvocation, withAdoptedAccount } from '../adopted/cluster/account.js';

/** The operand and the option of `snapshot decrypt`. */
export interface DecryptRequest {
  readonly file: string;
  /** The file to create. */
  readonly out: string;
}

/**
 * Writes the content of a local snapshot to a new file. It needs only the state bucket that the snapshot names, and no record of the cluster.
 * @throws {CommandFailed} (1) if the snapshot is missing, damaged or not encrypted, or the new file cannot be created.
 */
export async function decryptSnapshot(invocation: AccountInvocation, request: DecryptRequest): Promise<void> {
  const location = await readKeyLocation(request.file).catch((error: unknown) => {
    if (error instanceof CommandFailed) throw error;
    throw CommandFailed.ofInput(`The snapshot cannot be read: ${errorMessage(error)}`);
  });
  if (location === null)
    throw CommandFailed.ofInput(`${request.file} is not encrypted, so you can use it as it is.`);
  const options = { region: location.region, stateBucket: location.bucket, ...invocation.options };
  return withAdoptedAccount({ ...invocation, options }, async (account) => {
    await writeDecrypted(account, request).catch((error: unknown) => {
      throw error instanceof SnapshotDamaged ? CommandFailed.ofInput(error.message) : error;
    });
  });
}

async function writeDecrypted(account: Account, { file, out }: DecryptRequest): Promise<void> {
  const { clients, stateBucket: bucket, interrupts, say } = account;
  await using snapshot = await openSnapshot(file, ({ prefix }) =>
    readSnapshotKey(clients.s3, { bucket, prefix }),
  );
  const path = resolve(out);
  await writeNewFile(path, snapshot, interrupts.first);
  say(`wrote ${path}`);
  say('The file holds all data unencrypted. Keep it out of Git, and delete it when you are done.');
  account.frontend.onResult({ file: path });
}

/** Never replaces a file, and leaves none after a failure. */
async function writeNewFile(path: string, snapshot: StoredFile, signal: AbortSignal): Promise<void> {
  await using target = await open(path, 'wx', 0o600).catch((error: unknown) => {
    throw CommandFailed.ofInput(`--out: a new file cannot be created: ${errorMessage(error)}`);
  });
  try {
    for await (const chunk of snapshot.bytes()) {
      signal.throwIfAborted();
      await target.writeFile(chunk);
    }
  } catch (error) {
    await rm(path, { force: true });
    throw error;
  }
}
