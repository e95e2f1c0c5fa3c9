import { commandEnvironment } from '@moult/aws';
import { imageCommands, onInterrupt, terminal } from '@moult/image-builder';
import type { Command } from 'commander';
import { say } from '@moult/operator/errors';
import { builtInRecipes } from '../built-in.js';

/** Provides the `moult image` commands to `work`. Unlike an upgrade, a build has no safe point: the first Ctrl-C stops it and removes what it created. */
export async function withImageCommands(
  given: NodeJS.ProcessEnv,
  work: (addTo: (image: Command) => void) => Promise<number>,
): Promise<number> {
  const environment = commandEnvironment(given);
  using interrupt = onInterrupt(say);
  const { signal } = interrupt;
  const context = {
    ...terminal(process.stdout, process.stderr),
    environment,
    signal,
    modules: builtInRecipes,
  };
  const code = await work((image) => void imageCommands(image, context));
  return code !== 0 && signal.aborted ? 130 : code;
}
