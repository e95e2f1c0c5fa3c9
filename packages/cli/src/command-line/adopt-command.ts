import { type Command, Option } from 'commander';
import { adoptedSettings, type MoultInvocation } from './cluster-commands.js';
import { exampleText } from './examples.js';
import { withConfigFlags } from '@moult/operator/internal/flags';
import { eventsOption } from './output-options.js';
import { acceptDowntimeOption, acceptLossOption } from '@moult/operator/internal/catalogue';
import { createOption } from './create-option.js';

/** The options of `moult adopt`, as Commander parses them. */
export interface AdoptOptions {
  readonly instances?: string;
  readonly names?: string;
  readonly tag?: string;
  readonly service?: string;
  readonly user?: string;
  readonly reachedAt: 'private' | 'public';
  readonly terraform?: 'ignores-ami' | 'none';
  readonly terraformState?: string;
  readonly yesMissingFiles?: true;
  readonly yesMissingPrograms?: true;
  readonly carry?: readonly string[];
  readonly moveData?: true;
  readonly acceptDowntime?: readonly string[];
  readonly acceptLoss?: readonly string[];
  readonly yes?: true;
  readonly json?: true;
}

/** The options that select machines and log in to them. `service check` has them too. */
export const machineOptions: readonly Option[] = [
  new Option('--instances <ids>', 'instance IDs of all members, separated by commas'),
  new Option('--names <names>', 'select the instances by their Name tags, separated by commas'),
  new Option('--tag <key=value>', 'select all instances that have this tag'),
  new Option('--user <name>', 'SSH user; default: try the users of common distributions'),
  new Option('--reached-at <address>', 'connect to the private or the public IP addresses')
    .choices(['private', 'public'])
    .default('public'),
];

const options: readonly Option[] = [
  ...machineOptions,
  new Option('--service <service>', 'service of the cluster; default: detected on the instances'),
  new Option(
    '--terraform <how>',
    'none: Terraform does not manage the instances; ignores-ami: they have ignore_changes = [ami, root_block_device]',
  ).choices(['none', 'ignores-ami']),
  new Option('--terraform-state <file>', 'output of terraform state pull, to check the data volumes'),
  new Option(
    '--carry <path>',
    'also carry this file or directory over to new root volumes; may be repeated',
  ).argParser((path, before: readonly string[] | undefined) => [...(before ?? []), path]),
  new Option(
    '--yes-missing-programs',
    'confirm that the new image has the programs and units that members need',
  ),
  new Option(
    '--yes-missing-files',
    'confirm that the new image has all files that members need; carry only those of --carry',
  ),
  new Option('--move-data', 'first move data from root volumes to new data volumes, one node at a time'),
  createOption(acceptLossOption),
  createOption(acceptDowntimeOption),
  new Option('--yes', 'accept the listed files and write the record without confirmation'),
  new Option('--json', 'print the findings as JSON'),
  eventsOption,
];

/** Adds `adopt` to a Commander command. */
export function adoptCommand(program: Command, invocation: MoultInvocation): void {
  const command = program
    .command('adopt <name>')
    .description('check an existing cluster and record it for restarts and upgrades, without changing it');
  for (const option of options) command.addOption(option);
  command.addHelpText('after', exampleText('moult', 'adopt', 'orders --tag Role=orders'));
  withConfigFlags(command, adoptedSettings).action(async (name: string, flags: AdoptOptions) => {
    // The command's implementation is loaded on demand, to keep `--help` fast.
    const { runAdoptCommand } = await import('./run-adopt-command.js');
    await runAdoptCommand(name, { ...invocation, options: flags });
  });
}
