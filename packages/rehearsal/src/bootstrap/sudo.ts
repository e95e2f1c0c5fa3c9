import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import { shellWord } from '@moult/operator/internal';
import { execa } from 'execa';
import { findOnPath } from './on-path.js';

/** The command to repeat; see `HostRequest`. */
interface Invocation {
  readonly command: string;
  readonly args: readonly string[];
  readonly program: readonly string[];
}

type Offer =
  | { readonly kind: 'repeated'; readonly exitCode: number }
  | { readonly kind: 'not-run'; readonly reason: string; readonly next: string };

const needsRoot = 'the local cloud needs root, for loop devices, routes and network namespaces.';

/** Variables that sudo may replace. Root needs the user's Node.js, and the user's AWS profiles and caches. */
const restored = ['PATH', 'HOME'];

/** Offers to repeat this command under sudo. Without a terminal, or if the user declines, the result has the command to run. */
export async function offerSudo({ command, args, program }: Invocation): Promise<Offer> {
  const { env } = process;
  const commandLine = [command, ...args.map(shellWord)].join(' ').replace(/ --$/, '');
  const sudo = await findOnPath({ env }, 'sudo');
  if (sudo === undefined)
    return {
      kind: 'not-run',
      reason: needsRoot,
      next: `sudo is not installed, so log in as root and run: ${commandLine}`,
    };
  const names = Object.keys(env).toSorted();
  const version = await execa(sudo, ['--version'], { all: true, reject: false, timeout: 20_000 });
  const preserve = choosePreserveOption(version.all, names);
  const next = `sudo ${preserve} env ${restored.map((name) => `${name}="$${name}"`).join(' ')} ${commandLine}`;
  // Moult sets an `AWS_SDK_JS_` variable itself.
  const aws = names.filter((name) => /^AWS_(?!SDK_JS_)/.test(name));
  const reason = aws.length === 0 ? needsRoot : `${needsRoot} The command below keeps ${aws.join(', ')}.`;
  const hasTerminal = process.stdin.isTTY && process.stderr.isTTY && isInForeground();
  if (!hasTerminal || !(await confirm(`${reason}\n  ${next}\nRun it now? [Y/n] `)))
    return { kind: 'not-run', reason, next };
  // Node.js is started directly, so that npx does not resolve the package's name again as root.
  const node = [process.execPath, ...process.execArgv, ...program, ...args];
  const variables = restored.map((name) => `${name}=${env[name] ?? ''}`);
  return {
    kind: 'repeated',
    exitCode: await runInForeground(sudo, [preserve, 'env', ...variables, ...node]),
  };
}

/** The variables that Moult and the installers read, for a sudo that keeps only listed ones. */
const relevant =
  /^((AWS|MOULT|TF|DOCKER|XDG|SSL|PIP|CONDA|NODE)_\w+|\w+_PROXY|SSH_AUTH_SOCK|CI|NO_COLOR|HOME)$/i;

/**
 * Chooses the option that keeps the user's variables. Safety rule: sudo gets no list of names, because it writes each listed variable to
 * the system log with its value. sudo-rs ignores the option without a list, and logs no variables.
 */
function choosePreserveOption(version: string, names: readonly string[]): string {
  if (!version.includes('sudo-rs')) return '--preserve-env';
  return `--preserve-env=${names.filter((name) => relevant.test(name)).join(',')}`;
}

/** A background job that reads from the terminal is stopped. The fields are `pgrp` and `tpgid` in proc_pid_stat(5). */
function isInForeground(): boolean {
  const stat = readFileSync('/proc/self/stat', 'utf8');
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields[2] === fields[5];
}

/** Shows a confirmation prompt. The end of input declines. */
async function confirm(prompt: string): Promise<boolean> {
  process.stderr.write(prompt);
  const lines = createInterface({ input: process.stdin });
  try {
    for await (const line of lines) return /^(y|yes|)$/i.test(line.trim());
    return false;
  } finally {
    lines.close();
  }
}

async function runInForeground(program: string, args: readonly string[]): Promise<number> {
  // The terminal sends Ctrl-C to the child too. This process waits until the child has removed its cluster.
  const keepWaiting = (): void => undefined;
  process.on('SIGINT', keepWaiting);
  const { exitCode, signal } = await execa(program, args, {
    stdio: 'inherit',
    reject: false,
    forceKillAfterDelay: false,
  });
  process.off('SIGINT', keepWaiting);
  return exitCode ?? (signal === undefined ? 1 : 128 + constants.signals[signal]);
}
