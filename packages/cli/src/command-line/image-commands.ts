import { commandEnvironment } from '@moult/aws/internal';
import { imageCommands } from '@moult/image-builder';
import { onInterrupt } from '@moult/image-builder/internal';
import { findProjectFolder } from '@moult/operator/internal/flags';
import type { Command } from 'commander';
import { builtInRecipes } from '../built-in.js';
import type { MoultInvocation } from './cluster-commands.js';
import { withProjectDescriptions } from './services.js';
import { alwaysJsonOption, eventsOption } from './output-options.js';
import { say, printJson } from '../output/say.js';

type ImageCommandContext = Parameters<typeof imageCommands>[1];

/** Provides the `moult image` commands to `work`. Unlike an upgrade, a build has no safe point: the first Ctrl-C stops it and removes what it created. */
export async function withImageCommands(
  invocation: MoultInvocation,
  work: (addTo: (image: Command) => void, interrupt: AbortSignal) => Promise<number>,
): Promise<number> {
  const environment = commandEnvironment(invocation.environment);
  using interrupt = onInterrupt(say);
  const { signal } = interrupt;
  const context: ImageCommandContext = {
    answer: printJson,
    screen: process.stderr,
    environment,
    signal,
    modules: builtInRecipes,
    readStandings: async (ec2, images) => {
      // The operator is slow to load, and only `prune` needs it.
      const { readImageStandings } = await import('@moult/operator/internal');
      const folder = findProjectFolder();
      const services = withProjectDescriptions(invocation.services, folder);
      return readImageStandings({ ...invocation, environment, services, folder, options: {} }, ec2, images);
    },
  };
  return await work((image) => addImageCommands(image, context), signal);
}

/** Adds the image builder's commands, with the output options that all commands of `moult` have. */
export function addImageCommands(image: Command, context: ImageCommandContext): void {
  for (const command of imageCommands(image, context).commands) {
    if (!command.options.some(({ long }) => long === '--json')) command.addOption(alwaysJsonOption);
    if (['build', 'docker'].includes(command.name())) command.addOption(eventsOption);
  }
}
