import { type Command, CommanderError, type Option } from 'commander';
import type { JsonOutput } from './json-output.js';
import { outputFormat, verboseOption } from './output-options.js';

/**
 * Runs a command line and returns its exit code. An error is printed as a message with a next step. A failure after `interrupt` has aborted counts as an
 * interruption.
 */
export async function runProgram(
  build: (ended: (code: number) => void) => Command,
  args: readonly string[],
  interrupt?: AbortSignal,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<number> {
  let code = 0;
  let output: JsonOutput | undefined;
  let short: Disposable | undefined;
  const program = build((ended) => (code = ended));
  overrideExits(program);
  program.hook('preAction', async (_, command) => {
    output = await startOutput(command, (option) => command.getOptionValue(option.attributeName()) === true);
    if (output !== undefined || !command.options.includes(verboseOption) || 'verbose' in command.opts())
      return;
    const { startShortOutput } = await import('./start-short-output.js');
    short = startShortOutput(command.name(), environment);
  });
  try {
    await program.parseAsync([...args], { from: 'user' });
  } catch (error) {
    if (error instanceof CommanderError) {
      // Commander has already printed the error or the help text, and may have stopped before it parsed all options.
      code = error.exitCode;
      if (code !== 0)
        output = await startOutput(namedCommand(program, args), ({ flags }) => args.includes(flags));
      output?.rejectUsage(error.message);
    } else {
      // The error formatter is loaded on demand, to keep `--help` fast.
      const { sayError } = await import('./error-report.js');
      code = sayError(error);
    }
  }
  short?.[Symbol.dispose]();
  const exitCode = code !== 0 && interrupt?.aborted === true ? 130 : code;
  output?.finish(exitCode);
  return exitCode;
}

async function startOutput(
  command: Command,
  isGiven: (option: Option) => boolean,
): Promise<JsonOutput | undefined> {
  const format = outputFormat(command, isGiven);
  if (format === null) return undefined;
  // The JSON output module is loaded on demand, to keep `--help` fast.
  const { startJsonOutput } = await import('./json-output.js');
  return startJsonOutput(pathOf(command).join(' '), format);
}

function namedCommand(parent: Command, [first, ...rest]: readonly string[]): Command {
  const command = parent.commands.find((one) => one.name() === first);
  return command === undefined ? parent : namedCommand(command, rest);
}

/** The names of a command and its groups, without the program's. */
function pathOf(command: Command): readonly string[] {
  return command.parent === null ? [] : [...pathOf(command.parent), command.name()];
}

/** Makes Commander throw instead of ending the process. */
function overrideExits(command: Command): void {
  command.exitOverride().commands.forEach(overrideExits);
}
