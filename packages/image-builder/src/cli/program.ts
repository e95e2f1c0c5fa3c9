import { certificateAdvice, commandEnvironment } from '@moult/aws/internal';
import { Command, CommanderError } from 'commander';
import { BuildRefused } from '../build-refused.js';
import { terminalLine } from '../machine/terminal-line.js';
import { imageCommands } from './image-commands.js';
import { onInterrupt } from './interrupt.js';
import { terminal } from './terminal.js';

const say = (line: string): void => void process.stderr.write(`${terminalLine(line)}\n`);

/** Runs one command line and returns the exit code: 0 success, 1 error, 130 interrupted. Data goes to stdout, everything else to stderr. */
export async function runProgram(args: readonly string[], given: NodeJS.ProcessEnv): Promise<number> {
  const environment = commandEnvironment(given);
  using interrupt = onInterrupt(say);
  const { signal } = interrupt;
  const command = new Command('moult-image')
    .description('Builds, tests, lists and removes machine images.')
    .exitOverride();
  imageCommands(command, { ...terminal(process.stdout, process.stderr), environment, signal });
  try {
    await command.parseAsync([...args], { from: 'user' });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode;
    say(error instanceof BuildRefused ? error.message : `moult-image: ${unexpected(error)}`);
    say(`reason: ${error instanceof BuildRefused ? error.kind : 'unexpected-error'}`);
    const advice = certificateAdvice(error);
    if (advice !== null) say(`next: ${advice}`);
    return signal.aborted ? 130 : 1;
  }
}

function unexpected(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.name === 'Error' ? error.message : `${error.name}: ${error.message}`;
}
