import { CommandFailed } from '@moult/service';
import { openBuildContext } from '../build/build-context.js';
import { buildImages } from '../build/build-images.js';
import type { BuildOptions } from './api.js';
import type { Command } from './command.js';

/** Builds, pins and copies the image of one cluster in one environment. */
export async function build(
  { cluster, caller, frontend }: Command,
  { refresh, locked, subnet, admit }: BuildOptions,
): Promise<number> {
  if (refresh === true && locked === true)
    throw CommandFailed.of('invalid-input', 1, 'refresh and locked cannot be combined.');
  const { say } = frontend;
  const options = { ...cluster.invocation.options, refresh, locked, subnet, admit, cluster: caller.name };
  using interrupts = frontend.openInterrupts(say);
  await buildImages({
    invocation: { ...cluster.invocation, options },
    environment: caller.environment,
    say,
    frontend,
    open: (first) => openBuildContext(first, interrupts.first, frontend),
  }).catch((error: unknown) => {
    interrupts.first.throwIfAborted();
    throw error;
  });
  return 0;
}
