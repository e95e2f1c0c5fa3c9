import { spawn } from 'node:child_process';
import { constants } from 'node:os';
import { CommandFailed } from '@moult/service';

/**
 * Runs a program on this terminal and returns its exit code as a shell does: 128 plus the signal number if a signal killed it.
 * @throws {CommandFailed} (1) if the program cannot be started.
 */
export async function runInside(
  [program = '', ...args]: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
): Promise<number> {
  const child = spawn(program, args, { stdio: 'inherit', env: environment });
  const pass = (signal: NodeJS.Signals): void => void child.kill(signal);
  // On a terminal, SIGINT is not forwarded, because the terminal already sends Ctrl-C to the child.
  const passed = process.stdin.isTTY
    ? (['SIGTERM', 'SIGHUP'] as const)
    : (['SIGINT', 'SIGTERM', 'SIGHUP'] as const);
  for (const signal of passed) process.on(signal, pass);
  try {
    return await new Promise((resolve, reject) => {
      child.once('error', (error) =>
        reject(CommandFailed.of('program-not-started', 1, `${program} cannot be started: ${error.message}.`)),
      );
      child.once('exit', (code, signal) =>
        resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])),
      );
    });
  } finally {
    for (const signal of passed) process.off(signal, pass);
  }
}
