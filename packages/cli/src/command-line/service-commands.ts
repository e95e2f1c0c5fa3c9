import { shippedDescriptions } from '@moult/described-service/internal/files';
import { withConfigFlags } from '@moult/operator/internal/flags';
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
    .addHelpText('after', exampleText('moult', 'service', 'check NAME --tag Role=orders'));
  // The commands' implementation is loaded on demand, to keep `--help` fast.
  const work = (): Promise<typeof import('./run-service-command.js')> => import('./run-service-command.js');
  const check = service
    .command('check <service>')
    .description(
      'validate a description; with instances or recorded answers, also show how it judges each member',
    )
    .addOption(
      new Option(
        '--answers <file>',
        "a YAML file with each member's recorded answers, instead of instances",
      ).conflicts(['instances', 'names', 'tag']),
    )
    .option('--full', 'do not truncate long responses')
    .addOption(resultOption)
    .addHelpText('after', exampleText('moult service', 'check', 'NAME --tag Role=orders'));
  for (const option of machineOptions) check.addOption(option);
  withConfigFlags(check, adoptedSettings).action(async (name: string, options: CheckOptions) => {
    ended(
      await (
        await work()
      ).checkDescription({ name, files: listDescriptions(process.cwd()) }, { ...invocation, options }),
    );
  });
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
