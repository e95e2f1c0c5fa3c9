import { commandEnvironment } from '@moult/aws';
import { imageCommands, onInterrupt, terminal } from '@moult/image-builder';
import type { Command } from 'commander';
import { say } from '@moult/operator/errors';

/**
 * Does work that has the commands of `moult image`. Ctrl-C is not the two wishes of an upgrade there: a build has no safe point, it stops
 * at once and undoes what it made.
 */
export async function withImageCommands(
  given: NodeJS.ProcessEnv,
  work: (addTo: (image: Command) => void) => Promise<number>,
): Promise<number> {
  const environment = commandEnvironment(given);
  using interrupt = onInterrupt(say);
  const { signal } = interrupt;
  const context = { ...terminal(process.stdout, process.stderr), environment, signal };
  const code = await work((image) => void imageCommands(image, context));
  return code !== 0 && signal.aborted ? 130 : code;
}
