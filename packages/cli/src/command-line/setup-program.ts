import { Command, Option } from 'commander';
import { runProgram } from './run-program.js';
import type { SetupOptions } from './run-setup-command.js';
import { eventsOption, resultOption } from './output-options.js';
import { unusedYesOption } from './yes-option.js';

/** Runs the command line for an account's one-time setup. Returns the exit code. */
export async function runSetupProgram(
  args: readonly string[],
  given: NodeJS.ProcessEnv = process.env,
): Promise<number> {
  return runProgram(() => {
    const top = new Command('infra-setup').description(
      'prepares an AWS account for clusters, once per region',
    );
    top
      .command('create')
      .description('create the state bucket and the default instance profile, if they are missing')
      .addOption(new Option('--region <value>', 'AWS region').env('AWS_REGION'))
      .addOption(
        new Option(
          '--state-bucket <value>',
          'name of the state bucket; default: moult-state-ACCOUNT-REGION',
        ).env('MOULT_STATE_BUCKET'),
      )
      .addOption(
        new Option(
          '--permissions-boundary <value>',
          'permissions boundary of the IAM role (ARN of a policy), if the account requires one',
        ).env('MOULT_PERMISSIONS_BOUNDARY'),
      )
      .addOption(unusedYesOption)
      .addOption(resultOption)
      .addOption(eventsOption)
      .action(async (options: SetupOptions) => {
        // The command's implementation is loaded on demand, to keep `--help` fast.
        const { runSetupCommand } = await import('./run-setup-command.js');
        await runSetupCommand(options, given);
      });
    return top;
  }, args);
}
