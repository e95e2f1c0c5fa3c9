import { type Command, Option } from 'commander';
import { findProjectFolder, withConfigFlags } from '@moult/operator/internal/flags';
import type { MoultInvocation } from './cluster-commands.js';
import { exampleText } from './examples.js';
import { eventsOption, resultOption } from './output-options.js';
import { unusedYesOption } from './yes-option.js';
import { createOption } from './create-option.js';
import { buildCommand } from '@moult/operator/internal/catalogue';

type Options = Readonly<Record<string, unknown>>;

/** Adds the commands that work on `moult.config.ts` as a whole. Their implementation is loaded on demand, to keep `--help` fast. */
export function addProjectCommands(
  top: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  const services = invocation.services.filter(({ images }) => images !== undefined).map(({ name }) => name);
  const inFolder = (options: Options) => ({ ...invocation, options, folder: findProjectFolder() });
  top
    .command('init')
    .description('write moult.config.ts, CI workflows or timers; existing files are never overwritten')
    .argument('[service]', `one of ${services.join(', ')}`)
    .option('--name <name>', "the cluster's name; default: the service's")
    .option('--service-version <version>', "the service's version")
    .addOption(
      new Option('--ci <system>', 'write a workflow that plans, rehearses and applies').choices(['github']),
    )
    .option('--timers', 'write systemd timers that check, repair and back up clusters')
    .addOption(unusedYesOption)
    .addOption(resultOption)
    .addHelpText(
      'after',
      exampleText('moult', 'init', `${services[0] ?? 'SERVICE'} --name orders --ci github`),
    )
    .action(async (service: string | undefined, options: Options) => {
      const { init } = await import('../project/init.js');
      await init({ ...inFolder(options), folder: process.cwd() }, service);
    });
  const build = top
    .command('build')
    .description(
      'build and boot-test the images, pin them in moult.lock.json, and copy them to where they are needed; or build one from --base and --script',
    )
    .argument('[environment]', 'environment to build for; default: all')
    .option('--cluster <name>', 'cluster to build for; default: all')
    .addOption(
      new Option(
        '--base <image>',
        'base image for --script: an AMI id, an SSM parameter or an image name',
      ).conflicts(['locked', 'cluster']),
    )
    .option('--script <file>', 'install script to run as root on --base; prints the id of the new image')
    .option('--name <name>', 'with --script: name of the image; default: custom')
    .option('--user <name>', "with --script: login user of the base image; default: its distribution's")
    .option('--root-size <GiB>', "with --script: size of the root volume; default: the base image's")
    .addOption(unusedYesOption)
    .addOption(resultOption)
    .addOption(eventsOption);
  for (const option of buildCommand.options) build.addOption(createOption(option));
  withConfigFlags(build, ['cloud', 'region'])
    .addHelpText('after', exampleText('moult', 'build', '--refresh'))
    .action(async (environment: string | undefined, options: Options) => {
      const { runBuildCommand } = await import('./run-build-command.js');
      ended(await runBuildCommand(inFolder(options), environment));
    });
  top
    .command('list')
    .description('list the clusters of moult.config.ts and their environments; needs no AWS account')
    .option('--json', 'print the result as JSON')
    .addHelpText('after', exampleText('moult', 'list', '--json'))
    .action(async (options: Options) => {
      const { list } = await import('../project/list.js');
      await list(inFolder(options));
    });
}
