import type { SessionOptions } from '../../provisioned/session/open-session.js';
import { create } from '../../provisioned/rollout/create.js';
import { type OpenThrowaway, openThrowaway, sayFailed, type Throwaway } from '../rehearse/throwaway.js';

/** The options of a throwaway environment. */
export interface ThrowawayOptions {
  readonly keepOnFailure?: boolean;
}

/** Milliseconds after which a sweep may remove a throwaway environment, even if this process has died. */
const lifeMs = 2 * 3_600_000;

/** Creates a cluster in a throwaway environment and removes it completely, even if interrupted. */
export async function runInAccount(parts: SessionOptions, options: ThrowawayOptions): Promise<void> {
  return runInThrowaway(parts, options, ({ session }) => create(session));
}

/** Runs `work` in a throwaway environment and removes it afterwards, unless a failed one is to be kept. */
export async function runInThrowaway(
  parts: SessionOptions,
  { keepOnFailure = false }: ThrowawayOptions,
  work: (throwaway: Throwaway) => Promise<unknown>,
): Promise<void> {
  const throwaway = await openThrowaway(parts, lifeMs);
  let hasPassed = false;
  try {
    await work(throwaway);
    hasPassed = true;
  } catch (error) {
    sayFailed(throwaway.session, error);
    throw error;
  } finally {
    // An interrupted run does not count as failed.
    if (keepOnFailure && !hasPassed && parts.interrupts.readStopRequest() === 'none')
      await keepAndSay(throwaway);
    else await throwaway.remove();
  }
}

async function keepAndSay({ session, keep }: OpenThrowaway): Promise<void> {
  const { environment, identity, commands } = await keep();
  session.say(`kept: ${environment}; its key is in ${identity}`);
  session.say(`to remove it: ${commands.destroy}`);
}
