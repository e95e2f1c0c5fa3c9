import { Command, InvalidArgumentError, Option } from 'commander';
import { errorMessage } from '../error-message.js';
import { addDoctor } from './doctor.js';
import { removeClouds } from './down.js';
import { addFaults } from './fault-command.js';
import { addImages } from './images-command.js';
import { list } from './list.js';
import { printStatus } from './status.js';
import { terminalLine } from './terminal-line.js';
import { runCloud } from './up.js';
import { unusedYes } from './yes-option.js';

/** The output streams and exit code of a command: data on stdout, human-readable text on stderr. */
export interface Terminal {
  stdout(text: string): void;
  stderr(text: string): void;
  /** Sets the exit code: 0 success, 1 failure, 130 interrupted (after cleanup). */
  exit(code: 0 | 1 | 130): void;
}

/** The `local-cloud` command. */
export function createProgram(terminal: Terminal): Command {
  const program = new Command('local-cloud')
    .description('Runs an EC2 endpoint on this machine whose instances are real machines.')
    .showHelpAfterError()
    // A guess could be `down`, and the help that follows lists every command.
    .showSuggestionAfterError(false)
    .addHelpText('after', '\nExit codes: 0 done, 1 failed, 130 interrupted (and cleaned up).');
  const guarded = (act: () => Promise<void>) => runGuarded(terminal, act);
  program
    .command('up')
    .description(
      'Start a cloud, print its settings as shell exports, and show its machines. Ctrl-C removes it.',
    )
    .addOption(
      new Option('--latency <profile>', 'fast: answer at once; ec2: with the delays of EC2')
        .choices(['fast', 'ec2'])
        .default('fast'),
    )
    .option(
      '--strict',
      'also imitate the less convenient behaviour of AWS, such as random bytes in new volumes',
    )
    .option('--seed <number>', 'repeat the delays of an earlier run', wholeNumber)
    .option(
      '--stale-reads <ms>',
      'how old the answers of Describe calls may be, in ms; 0: always current',
      wholeNumber,
    )
    .option('--region <name>', 'region of the cloud', 'us-east-1')
    .option('--port <number>', 'loopback port of the endpoint (0: a free one)', wholeNumber, 0)
    .option('--image-store <folder>', 'folder that keeps images for later clouds')
    .addOption(
      new Option(
        '--throttling <limits>',
        "limits on requests; default: EC2's with --latency ec2, else none",
      ).choices(['ec2', 'off']),
    )
    .addOption(
      new Option(
        '--base-images <kind>',
        "plain: small Debian images; debian-amis: also images like Debian's AMIs",
      )
        .choices(['plain', 'debian-amis'])
        .default('plain'),
    )
    .option('--account-of <cloud>', 'id of a running cloud for another region, to share its IAM and root key')
    .option(...unusedYes)
    .option('--json', 'print the settings as one JSON object', false)
    .action((options: Parameters<typeof runCloud>[0]) => guarded(() => runCloud(options, terminal)));
  program
    .command('down')
    .description('Remove the leftovers of clouds whose process has ended.')
    .requiredOption('--all', 'of all such clouds (required)')
    .option('--force', 'remove running clouds, too', false)
    .option(...unusedYes)
    .option('--json', 'print the outcome as JSON', false)
    .action((options: Parameters<typeof removeClouds>[0]) => guarded(() => removeClouds(options, terminal)));
  program
    .command('status')
    .description('List the clouds of this machine.')
    .option('--json', 'print them as JSON', false)
    .action((options: Parameters<typeof printStatus>[0]) => guarded(() => printStatus(options, terminal)));
  program
    .command('list')
    .description('List the running clouds of this user, with the settings for clients.')
    .option('--json', 'print them as JSON, credentials included', false)
    .action((options: Parameters<typeof list>[0]) => guarded(() => list(options, terminal)));
  addDoctor(program, terminal, guarded);
  addFaults(program, terminal, guarded);
  addImages(program, terminal, guarded);
  return program;
}

/** Runs a command and reports a failure as a message instead of a stack trace. */
async function runGuarded(terminal: Terminal, act: () => Promise<void>): Promise<void> {
  try {
    await act();
  } catch (cause) {
    // An error may quote several lines of another program's output. Indent them, so that they are not mistaken for messages of
    // `local-cloud`.
    const lines = errorMessage(cause).split('\n');
    terminal.stderr(`local-cloud: ${lines.map(terminalLine).join('\n  ')}\n`);
    terminal.exit(1);
  }
}

function wholeNumber(text: string): number {
  if (!/^\d{1,10}$/.test(text)) throw new InvalidArgumentError('It must be a whole number.');
  return Number(text);
}
