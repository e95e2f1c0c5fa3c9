import { commandEnvironment } from '@moult/aws/internal';
import { imageCommands } from '@moult/image-builder';
import { onInterrupt } from '@moult/image-builder/internal';
import type { Command } from 'commander';
import { builtInRecipes } from '../built-in.js';
import { alwaysJsonOption, eventsOption } from './output-options.js';
import { say, printJson } from '../output/say.js';

/** Provides the `moult image` commands to `work`. Unlike an upgrade, a build has no safe point: the first Ctrl-C stops it and removes what it created. */
export async function withImageCommands(
  given: NodeJS.ProcessEnv,
  work: (addTo: (image: Command) => void, interrupt: AbortSignal) => Promise<number>,
): Promise<number> {
  const environment = commandEnvironment(given);
  using interrupt = onInterrupt(say);
  const { signal } = interrupt;
  const context = {
    answer: printJson,
    screen: process.stderr,
    environment,
    signal,
    modules: builtInRecipes,
  };
  return await work((image) => addImageCommands(image, context), signal);
}

/** Adds the image builder's commands, with the output options that all commands of `moult` have. */
export function addImageCommands(image: Command, context: Parameters<typeof imageCommands>[1]): void {
  for (const command of imageCommands(image, context).commands) {
    if (!command.options.some(({ long }) => long === '--json')) command.addOption(alwaysJsonOption);
    if (['build', 'docker'].includes(command.name())) command.addOption(eventsOption);
  }
}
