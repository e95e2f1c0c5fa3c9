import { shippedDescriptions } from '@moult/described-service/internal/files';
import { findProjectFolder, withConfigFlags } from '@moult/operator/internal/flags';
import { type Command, Option } from 'commander';
import { listDescriptions } from './services.js';
import { machineOptions } from './adopt-command.js';
import { adoptedSettings, type MoultInvocation } from './cluster-commands.js';
import { exampleText } from './examples.js';
import type { CheckOptions } from './run-service-command.js';
import { alwaysJsonOption, resultOption } from './output-options.js';
import { unusedYesOption } from './yes-option.js';

/** Adds `moult service` to a Commander command. */
export function addServiceCommands(
  program: Command,
  invocation: MoultInvocation,
  ended: (code: number) => void,
): void {
  const service = program
    .command('service')
    .description('work with services that are described in a file NAME.moult.yaml')
    .addHelpText('after', exampleText('moult', 'service', 'check NAME dev'));
  // The commands' implementation is loaded on demand, to keep `--help` fast.
  const work = (): Promise<typeof import('./run-service-command.js')> => import('./run-service-command.js');
  const check = service
    .command('check')
    .description(
      'validate a description and its scripts; with an environment, instances or recorded answers, also show how it judges each member',
    )
    .argument('<service>', 'a name or the path of a description; may be left out before an environment')
    .argument('[environment]', 'an environment of moult.config.ts, which is judged as by status')
    .option('--cluster <name>', 'the cluster, if the file defines several')
    .addOption(
      new Option(
        '--answers <file>',
        "a YAML file with each member's recorded answers, instead of instances",
      ).conflicts(['instances', 'names', 'tag']),
    )
    .option('--full', 'do not truncate long responses')
    .addOption(resultOption)
    .addHelpText('after', exampleText('moult service', 'check', 'NAME dev'));
  for (const option of machineOptions) check.addOption(option);
  withConfigFlags(check, adoptedSettings).action(
    async (name: string, environment: string | undefined, options: CheckOptions) => {
      const files = listDescriptions(findProjectFolder(), process.cwd());
      const { checkDescription } = await work();
      ended(await checkDescription({ name, environment, files }, { ...invocation, options }));
    },
  );
  service
    .command('init <service>')
    .description('write a commented skeleton of a description')
    .addOption(unusedYesOption)
    .addOption(resultOption)
    .addHelpText('after', exampleText('moult service', 'init', 'NAME'))
    .action(async (name: string) => {
      const { initDescription } = await import('../project/init-description.js');
      await initDescription(name, process.cwd(), invocation.environment);
    });
  service
    .command('print <service>')
    .description('print a built-in description, as a template for your own')
    .addHelpText('after', exampleText('moult service', 'print', 'NAME > NAME.moult.yaml'))
    .action(
      async (name: string) => await (await work()).printDescription({ name, files: shippedDescriptions() }),
    );
  service
    .command('schema')
    .description('print the JSON Schema of descriptions, for editors')
    .addOption(alwaysJsonOption)
    .addHelpText('after', exampleText('moult service', 'schema', '> moult.schema.json'))
    .action(async () => (await work()).printSchema());
}
