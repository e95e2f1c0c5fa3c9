import { errorMessage, type Outcome } from '@moult/rolling-upgrade';
import { z } from 'zod';
import { changeGuest } from '../guest/change-guest.js';
import { queryGuest } from '../guest/query-guest.js';
import { SshFailed } from '../ssh/ssh-failed.js';
import type { RootSessionSource } from './adopted-observer.js';
import { withLeaveCommand } from './leave-command.js';
import { emptyStartScript, trialScript } from './scripts/trial.js';
import type { AdoptedNode } from './site.js';

const openMs = 4_000;

/** Has the trial machine bring its service up on its data; to be called until it is done, or refused. Nothing is thrown. */
export function tryImage(
  sshPool: RootSessionSource,
  unit: string,
  node: AdoptedNode,
  leaveCommand?: readonly string[],
): Promise<Outcome> {
  const { instance, data, volume, address, mount } = node;
  const way = { open: () => sshPool.open(instance, openMs), drop: () => sshPool.drop(instance) };
  // XFS refuses a copy while the kernel has the original mounted, and the local cloud's machines share one kernel.
  const options = mount.type === 'xfs' ? `${mount.options},nouuid` : mount.options;
  const what = {
    script: withLeaveCommand(trialScript, leaveCommand),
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
  { instance, data, volume, mount }: AdoptedNode,
): Promise<EmptyStartAnswer> {
  try {
    const session = await sshPool.open(instance, openMs);
    const query = { script: emptyStartScript, arguments: [unit, data, volume, mount.at] };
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
