import { Command, InvalidArgumentError } from 'commander';
import type { FileContent } from '../history/file-content.js';
import { check, type CheckOptions } from './check.js';

/** The file system, output and clock functions that the command depends on. */
export interface Outside {
  /** Reads a file. Rejects with an error that names the file. */
  readFile(path: string): Promise<FileContent>;
  stdout(text: string): void;
  stderr(text: string): void;
  /** Monotonic time in milliseconds. */
  now(): number;
  exit(code: ExitCode): void;
}

/** Exit codes: 0 no violation, 1 violation, 2 usage error or unreadable file, 3 undecided. */
export type ExitCode = 0 | 1 | 2 | 3;

/** The `history-checker` command. */
export function createProgram(outside: Outside): Command {
  const program = new Command('history-checker')
    .description('Checks recorded operations on a replicated key-value store.')
    .showHelpAfterError()
    .configureOutput({ writeOut: (text) => outside.stdout(text), writeErr: (text) => outside.stderr(text) })
    .exitOverride()
    .addHelpText(
      'after',
      '\nExit codes: 0 no violation, 1 violation, 2 wrong input or unreadable file, 3 undecided.',
    );
  program
    .command('check')
    .description('Check whether a history is linearizable and, with --members, whether a write was lost.')
    .argument('<file>', 'history of operations, as lines of JSON')
    .option('--members <file>', 'final data of every member, as JSON')
    .option('--deadline <seconds>', 'longest time for the check; then the result is undecided', seconds, 60)
    .option('--json', 'print the verdict as JSON', false)
    .copyInheritedSettings(program)
    .action((file: string, options: CheckOptions) => check(file, options, outside));
  return program;
}

function seconds(text: string): number {
  const number = Number(text);
  if (!/^\d+(\.\d+)?$/.test(text) || number <= 0)
    throw new InvalidArgumentError('It must be a number above 0.');
  return number;
}
