import { CommandFailed } from '@moult/service';
import { openBuildContext } from './build-context.js';
import { buildImages } from './build-images.js';
import type { DefinedCluster } from '../../locate/defined-cluster.js';
import type { Frontend } from '../../messages/frontend.js';
import type { BuildOptions } from '../api.js';

/** Refuses options that exclude each other. */
export function checkRequest({ refresh, locked }: BuildOptions): void {
  if (refresh === true && locked === true)
    throw CommandFailed.ofInput('refresh and locked cannot be combined.');
}

/** Builds, pins and copies the image of one cluster in one environment. */
export async function runOnDefinition(
  { invocation, definition, environment }: DefinedCluster,
  { refresh, locked, subnet, admit }: BuildOptions,
  frontend: Frontend,
): Promise<void> {
  const { say } = frontend;
  const options = { ...invocation.options, refresh, locked, subnet, admit, cluster: definition.name };
  using interrupts = frontend.openInterrupts(say);
  await buildImages({
    invocation: { ...invocation, options },
    environment: environment ?? undefined,
    say,
    frontend,
    open: (first) => openBuildContext(first, interrupts.first, frontend),
  }).catch((error: unknown) => {
    interrupts.first.throwIfAborted();
    throw error;
  });
}
