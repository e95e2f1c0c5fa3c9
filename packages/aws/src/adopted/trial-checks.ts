import { errorMessage, type Outcome } from '@moult/rolling-upgrade/internal';
import { z } from 'zod';
import { changeGuest } from '../guest/change-guest.js';
import { queryGuest } from '../guest/query-guest.js';
import { SshFailed } from '../ssh/ssh-failed.js';
import { quoted } from '../ssh/upload.js';
import type { RootSessionSource } from './adopted-observer.js';
import { withLeaveCommand } from './leave-command.js';
import { withNodeVariables } from './node-variables.js';
import { carryLimits } from './scripts/node-files.js';
import { emptyStartScript, existingFilesScript, packFilesScript, trialScript } from './scripts/trial.js';
import type { AdoptedNode } from './site.js';

const openMs = 4_000;

/**
 * Reads the files that a node copies to each new root volume, for {@link tryImage}. The result contains private keys: keep it in memory
 * only. Rejects with an Error that does not quote them.
 */
export async function packNodeFiles(sshPool: RootSessionSource, node: AdoptedNode): Promise<string> {
  // Allow a whole minute, because the first SSH login to an instance must read its host keys from the EC2 console.
  const session = await sshPool.open(node.instance, 60_000);
  const { ended, stdout, stderr } = await session.exec(`sudo -n sh -s -- '' '' ''`, {
    input: withNodeVariables(packFilesScript, node),
    deadlineMs: 30_000,
    // Allow twice the size limit of the files, because Base64 makes the output a third larger.
    keepBytes: 2 * carryLimits.mebibytes * 2 ** 20,
  });
  if (ended.kind === 'exited' && ended.code === 0) return stdout;
  throw new Error(`The files of ${node.name} could not be read: ${stderr.trim() || ended.kind}`);
}

/** The image's files on a trial instance that the files copied from the node would overwrite. Rejects if the instance does not answer. */
export async function listOverwrittenFiles(
  sshPool: RootSessionSource,
  node: AdoptedNode,
): Promise<readonly string[]> {
  return queryGuest(await sshPool.open(node.instance, openMs), {
    script: withNodeVariables(existingFilesScript, node),
    arguments: ['', '', ''],
    schema: z.array(z.string()),
    deadlineMs: 30_000,
  });
}

/**
 * Starts the service on the trial instance's copy of the data; call it repeatedly until it is done or refused. Never rejects. `packedFiles`
 * is the result of {@link packNodeFiles}.
 */
export function tryImage(
  sshPool: RootSessionSource,
  unit: string,
  node: AdoptedNode & { readonly packedFiles?: string },
  leaveCommand?: readonly string[],
): Promise<Outcome> {
  const { instance, data, volume, address, mount, packedFiles = '' } = node;
  // The script goes to standard input, so the files appear in no command line.
  const script = `packed_files=${quoted(packedFiles)}\n${withNodeVariables(trialScript, node)}`;
  const way = { open: () => sshPool.open(instance, openMs), drop: () => sshPool.drop(instance) };
  // Mount an XFS copy with `nouuid`. XFS rejects a duplicate UUID while the original is mounted, and the local cloud's instances share one
  // kernel.
  const options = mount.type === 'xfs' ? `${mount.options},nouuid` : mount.options;
  const what = {
    script: withLeaveCommand(script, leaveCommand),
    arguments: [unit, data, volume, address, mount.at, mount.uuid, mount.type, options],
  };
  return changeGuest(way, what, { notAfter: Infinity, now: () => Date.now() });
}

/** Whether an image keeps its service from starting without the data volume. `again`: not known yet. */
export interface EmptyStartAnswer {
  readonly kind: 'safe' | 'unsafe' | 'undecided' | 'again';
  readonly because: string;
}

const answerSchema: z.ZodType<EmptyStartAnswer> = z.object({
  kind: z.enum(['safe', 'unsafe', 'undecided', 'again']),
  because: z.string(),
});

/** Checks a trial machine that has no data volume; to be called until the answer is not `again`. Never rejects. */
export async function tryEmptyStart(
  sshPool: RootSessionSource,
  unit: string,
  node: AdoptedNode,
): Promise<EmptyStartAnswer> {
  const { instance, data, volume, mount } = node;
  try {
    const session = await sshPool.open(instance, openMs);
    const query = {
      script: withNodeVariables(emptyStartScript, node),
      arguments: [unit, data, volume, mount.at],
    };
    return await queryGuest(session, { ...query, schema: answerSchema, deadlineMs: 30_000 }).catch(
      (error: unknown) => {
        sshPool.drop(instance);
        throw error;
      },
    );
  } catch (error) {
    const isFinal =
      error instanceof SshFailed && error.failure === 'authentication' && error.repeating === 'is-useless';
    return { kind: isFinal ? 'undecided' : 'again', because: errorMessage(error) };
  }
}
