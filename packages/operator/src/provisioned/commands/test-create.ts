import type { SessionOptions } from '../session/open-session.js';
import type { ExitCode } from '@moult/service';
import { create } from './create.js';
import { type OpenThrowaway, openThrowaway, sayFailed, type Throwaway } from './throwaway.js';

/** How a throwaway environment is treated. */
export interface ThrowawayOptions {
  readonly keepOnFailure: boolean;
  /** After so long (ms) a sweep may remove it, whatever became of us. */
  readonly lifeMs: number;
}

/** Creates a cluster in an environment of its own, and removes it again: everything, also when it is interrupted. */
export async function testCreate(parts: SessionOptions, options: ThrowawayOptions): Promise<ExitCode> {
  return inThrowaway(parts, options, ({ session }) => create(session));
}

/** Does a command's work in a new environment that leaves nothing behind, whatever happens. */
export async function inThrowaway(
  parts: SessionOptions,
  { keepOnFailure, lifeMs }: ThrowawayOptions,
  work: (throwaway: Throwaway) => Promise<ExitCode>,
): Promise<ExitCode> {
  const throwaway = await openThrowaway(parts, lifeMs);
  let code: ExitCode | null = null;
  try {
    code = await work(throwaway);
    return code;
  } catch (error) {
    sayFailed(throwaway.session, error);
    throw error;
  } finally {
    // Whoever interrupts has seen enough: what they stopped has not failed.
    if (keepOnFailure && code !== 0 && parts.interrupts.wish() === 'none') await keepAndSay(throwaway);
    else await throwaway.remove();
  }
}

async function keepAndSay({ session, keep }: OpenThrowaway): Promise<void> {
  const { environment, identity, commands } = await keep();
  session.say(`kept: ${environment}; its key is in ${identity}`);
  session.say(`to remove it: ${commands.destroy}`);
}
