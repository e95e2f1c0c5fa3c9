import { Command } from 'commander';
import type { ServiceDefinition } from '@moult/service';
import { listServices } from './services.js';
import { adoptCommand } from './adopt-command.js';
import {
  addClusterCommands,
  addDefinedCommands,
  addImageCheckCommand,
  type MoultInvocation,
} from './cluster-commands.js';
import { exampleText } from './examples.js';
import { addProjectCommands } from './project-commands.js';
import { reportCommands } from './report-commands.js';
import { runProgram } from './run-program.js';
import { addServiceCommands } from './service-commands.js';
import { addSnapshotCommands } from './snapshot-commands.js';
import { explainUnknownCommands } from './unknown-command.js';

/**
 * Runs the `moult` command line, and returns the exit code. `definitions` are additional services whose clusters it can adopt; each
 * replaces a built-in or described service of the same name.
 */
export async function moultProgram(
  args: readonly string[],
  given: NodeJS.ProcessEnv = process.env,
  definitions: readonly ServiceDefinition[] = [],
): Promise<number> {
  const flags = { args, environment: given, services: listServices(process.cwd(), definitions) };
  if (!args.includes('image'))
    return runProgram((ended) => buildMoultCommand(flags, ended), args, undefined, given);
  // The image builder is slow to load, and other commands do not need it.
  const { withImageCommands } = await import('./image-commands.js');
  return withImageCommands(flags, (addTo, interrupt) =>
    runProgram((ended) => buildMoultCommand(flags, ended, addTo), args, interrupt, given),
  );
}

/** Builds the `moult` command tree. Without `addImageCommands`, the `image` group lacks the image builder's subcommands. */
function buildMoultCommand(
  flags: MoultInvocation,
  ended: (code: number) => void,
  addImageCommands: (image: Command) => void = () => undefined,
): Command {
  const top = new Command('moult').description(
    'replaces the machines of a cluster one at a time; its data stays',
  );
  addProjectCommands(top, flags, ended);
  addDefinedCommands(top, flags, ended);
  const image = top
    .command('image')
    .description('build, test, list and remove machine images')
    .addHelpText('after', exampleText('moult', 'image', 'prune --dry-run'));
  addImageCommands(explainUnknownCommands(image, 'moult image'));
  addImageCheckCommand(image, flags, ended);
  const report = top
    .command('report')
    .description('show and compare reports of rehearsals and upgrades')
    .addHelpText('after', exampleText('moult', 'report', 'open report.json'));
  reportCommands(report, ended);
  adoptCommand(top, flags);
  addServiceCommands(top, flags, ended);
  addSnapshotCommands(top, flags);
  const cluster = top.command('cluster').description('upgrade an adopted cluster');
  addClusterCommands(cluster, flags, ended);
  return top;
}
